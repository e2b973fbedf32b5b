using System.CommandLine;
using Millrace.Core.Identity;
using Millrace.Identity.Snapshots;

namespace Millrace.Bench.Identity;

/// <summary>Measures an edge's identity table: its memory, and the CPU time to load it and to check a key.</summary>
internal static class IdentityCommand
{
    private const int WholeTenants = 100_000;
    private const int BriefTenants = 20_000;
    private const int LookupRounds = 9;

    private static readonly Option<int?> Tenants =
        BenchOptions.CreateCountOption(
            "--tenants", "Number of tenants, each with two keys", WholeTenants, BriefTenants);

    public static Command Create()
    {
        var command = new Command("identity", "Measure the memory, load time and lookups of the identity table.")
        {
            Tenants,
        };
        command.SetAction(RunAsync);
        return command;
    }

    private static async Task RunAsync(ParseResult parsed, CancellationToken cancellationToken)
    {
        var count = BenchOptions.Get(parsed, Tenants, WholeTenants, BriefTenants);
        BenchOptions.PrintTitle("Identity", $"identity --tenants {count}");
        var (tenants, written) = (new BenchTenants(count), new IdentityTable());
        written.Apply(tenants.Entries, tenants.Entries.Count);
        var folder = Directory.CreateTempSubdirectory("millrace-bench-");
        try
        {
            var file = new IdentitySnapshotFile(folder.FullName);
            await file.WriteAsync(written, TimeProvider.System.GetUtcNow(), cancellationToken);
            var (memory, start) = (GC.GetTotalMemory(forceFullCollection: true), ProcessCpu.Seconds);
            var table = (await file.ReadAsync(cancellationToken)).Table!;
            var loadSeconds = ProcessCpu.Seconds - start;
            var tableBytes = GC.GetTotalMemory(forceFullCollection: true) - memory;
            GC.KeepAlive(written);
            var figures = new Table("tenants", "keys", "memory MB", "file MB", "load CPU s", "CPU µs/key check");
            figures.Add(
                count, tenants.Keys.Length, tableBytes / 1e6, folder.EnumerateFiles().Sum(each => each.Length) / 1e6,
                loadSeconds, 1e6 * MeasureLookupSeconds(table, tenants.Keys));
            figures.Print();
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    // Validates, hashes and looks up every key in a random order.
    private static double MeasureLookupSeconds(IdentityTable table, string[] keys)
    {
        var (now, order) = (TimeProvider.System.GetUtcNow(), keys.ToArray());
        new Random(1).Shuffle(order);
        var rounds = Enumerable.Range(0, LookupRounds).Select(_ => ProcessCpu.Measure(() =>
        {
            foreach (var key in order)
            {
                if (ApiKeyFormat.IsWellFormed(key)) table.Find(KeyHash.Compute(key), now);
            }
        }));
        return Statistics.Median(rounds) / keys.Length;
    }
}
