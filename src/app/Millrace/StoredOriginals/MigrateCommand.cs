using System.CommandLine;
using Millrace.Connections;
using Millrace.Convert;
using Millrace.Hosting;
using Millrace.Hosting.Configuration;
using Millrace.Hosting.Roles;
using Millrace.Hosting.SingleServer;
using Millrace.Originals;
using Millrace.Roles;
using static Millrace.StoredOriginals.OriginalsConnection;

namespace Millrace.StoredOriginals;

/// <summary>The <c>millrace originals migrate</c> command, which works on the stores instead of the API.</summary>
internal static class MigrateCommand
{
    private static readonly Option<FileInfo?> SettingsFile = RoleOptions.SettingsFile();

    private static readonly Option<DirectoryInfo?> Data = new("--data")
    {
        Description = "Data directory of a single server. It can be running if it was started with the bucket.",
    };

    private static readonly Option<string[]> Tenants = new("--tenant")
    {
        Description = "ID of a tenant whose originals to move. Can be repeated. Required without --data, because the "
            + "originals of a tenant that is restricted to other regions must stay. Default: all tenants.",
    };

    public static Command Create()
    {
        var command = new Command("migrate", "Moves originals into the bucket that was configured after their upload.")
        {
            Data, SettingsFile, Tenants, DryRun, Concurrency,
        };
        command.SetAction((parsed, cancel) => RoleHost.GuardAsync(() => RunAsync(parsed, cancel)));
        return command;
    }

    private static async Task<int> RunAsync(ParseResult parsed, CancellationToken cancel)
    {
        var named = parsed.GetValue(Tenants) ?? [];
        if (parsed.GetValue(Data) is null && named.Length == 0 && !parsed.GetValue(DryRun))
            return RoleHost.Fail("Specify --data, or --settings and --tenant. --dry-run lists the tenants.");
        await using var app = Compose(parsed.GetValue(SettingsFile), parsed.GetValue(Data)).Build();
        using var hidden = new HiddenOriginals(app.Services);
        if (!await hidden.HasSourcesAsync(cancel)) return RoleHost.Fail(ExplainMissingSource(app.Services));
        var owners = await hidden.ListAsync(cancel).Where(each => named.Length == 0 || named.Contains(each.Tenant))
            .ToListAsync(cancel);
        RejectUnknown(named.Except(owners.Select(owner => owner.Tenant)));
        var counts = await PrintCountsAsync(owners, cancel);
        if (parsed.GetValue(DryRun)) return ExitCode.Done;
        RejectServerWithoutBucket(parsed.GetValue(Data)?.FullName, app.Configuration);
        await PrepareTrashesAsync(owners, counts, hidden.Target, cancel);
        await CopyPeaksAsync(owners.Select(owner => owner.Library).Distinct(), named, hidden, cancel);
        if (counts.Sum() > 0) RecordBuckets(parsed.GetValue(Data), app.Configuration);
        return await MigrateAsync(owners, (int)counts.Sum(), hidden, parsed.GetValue(Concurrency), cancel);
    }

    private static void RejectUnknown(IEnumerable<string> tenants)
    {
        if (tenants.FirstOrDefault() is not { } tenant) return;
        throw new UsageException(
            $"--tenant: No tenant with the ID '{tenant}' has stored originals here. Without this option, --dry-run "
            + "lists the IDs.");
    }

    private static string ExplainMissingSource(IServiceProvider services) =>
        services.GetService<SharedOriginalsStore>() is null
            ? "The settings have no bucket to move to. Set Storage:Originals or Storage:S3 first."
            : "Storage:Originals:S3 and Storage:S3 name the same bucket, so there is nothing to move. To move the "
                + "originals, set Storage:Originals:S3 to another bucket or prefix.";

    private static void RejectServerWithoutBucket(string? data, IConfiguration settings)
    {
        if (data is null || !DataDirectory.IsServed(data) || DataBuckets.AreRecorded(data, settings)) return;
        throw new UsageException(
            "--data: The server is running without the bucket, so it would lose each moved original. Stop it first. "
            + "With Storage:Originals, you can instead restart it with that setting.");
    }

    // Billing reads the peaks in every store that is still served. An erased tenant needs them for its last invoice.
    private static async Task CopyPeaksAsync(
        IEnumerable<OriginalLibrary> sources, string[] named, HiddenOriginals hidden, CancellationToken cancel)
    {
        foreach (var source in sources.Where(source => !hidden.IsServed(source)))
        {
            var tenants = new StoredBytesReader(source.Store).ListTenantsAsync(cancel);
            await foreach (var tenant in tenants.Where(tenant => named.Length == 0 || named.Contains(tenant)))
                await new OriginalTransfer(source, hidden.Target).CopyPeaksAsync(tenant, cancel);
        }
    }

    // Once an original has been moved, a server that starts without the bucket would lack it.
    private static void RecordBuckets(DirectoryInfo? data, IConfiguration settings)
    {
        if (data is not null) DataBuckets.Record(data.FullName, settings);
    }

    private static async Task PrepareTrashesAsync(
        List<(OriginalLibrary Library, string Tenant)> owners, List<long> counts, OriginalLibrary target,
        CancellationToken cancel)
    {
        // Once a tenant has been moved, its old period must not replace one that it has chosen since.
        foreach (var ((library, tenant), _) in owners.Zip(counts).Where(each => each.Second > 0))
            await new OriginalTransfer(library, target).PrepareTrashAsync(tenant, cancel);
    }

    private static async Task<int> MigrateAsync(
        List<(OriginalLibrary Library, string Tenant)> owners, int total, HiddenOriginals hidden, int concurrency,
        CancellationToken cancel)
    {
        var sources = owners.Select(owner => owner.Library.Store).Distinct().ToList();
        foreach (var source in sources) await TransferMark.BeginAsync(source, cancel);
        var result = await MoveAsync(owners, hidden.Target, total, concurrency, cancel);

        // A server can still be reading a moved file, so its own sweep deletes that.
        var unserved = owners.Where(owner => !hidden.IsServed(owner.Library));
        foreach (var (library, tenant) in unserved.TakeWhile(_ => !cancel.IsCancellationRequested))
            await library.ReleaseGarbageAsync(tenant);
        foreach (var source in sources) await TransferMark.EndAsync(source);
        return result;
    }

    // Returns the number of files of each owner.
    private static async Task<List<long>> PrintCountsAsync(
        List<(OriginalLibrary Library, string Tenant)> owners, CancellationToken cancel)
    {
        List<long> counts = [];
        foreach (var (library, tenant) in owners)
        {
            var stored = await new StoredBytesReader(library.Store).ReadAsync(tenant, cancel);
            var trashed = (await library.Trash.ListAsync(tenant, new(Limit: 0), cancel)).Count;
            counts.Add(stored.Count + trashed);
            if (counts[^1] == 0) continue;
            Console.Out.WriteLine($"{tenant}: {stored.Count} originals, {stored.Bytes} bytes"
                + (trashed > 0 ? $", and {trashed} in the trash" : ""));
        }
        return counts;
    }

    private static async Task<int> MoveAsync(
        List<(OriginalLibrary Library, string Tenant)> owners, OriginalLibrary target, int total, int concurrency,
        CancellationToken cancel)
    {
        var report = new Report(TimeProvider.System, total, "moved") { IsTransfer = true };
        var transfers = owners.Select(owner => owner.Library).Distinct()
            .ToDictionary(library => library, library => new OriginalTransfer(library, target));
        var items = owners.ToAsyncEnumerable().SelectMany(owner =>
        {
            var (tenant, transfer) = (owner.Tenant, transfers[owner.Library]);
            var live = owner.Library.ListAllAsync(tenant, cancel).Select(original => new Item(
                $"{tenant}: {original.Path}", original.Bytes, token => transfer.MoveAsync(tenant, original, token)));
            return live.Concat(owner.Library.Trash.ListAllAsync(tenant, cancel).Select(entry => new Item(
                $"{tenant}: {entry.Original.Path} (in the trash)", entry.Original.Bytes,
                token => transfer.MoveAsync(tenant, entry, token))));
        });
        var result = await new BulkRun(report, concurrency, "the stores", TimeSpan.Zero).RunAsync(
            items, item => item.Name,
            async (item, stopped) =>
            {
                if (await item.Move(stopped) is { } reason) throw new InvalidDataException(reason);
                report.AddSuccess(item.Bytes, 0);
            },
            cancel);
        if (transfers.Values.Sum(transfer => transfer.Outdated) is > 0 and var outdated)
        {
            Console.Out.WriteLine(
                $"{outdated} of the files were not copied, because the bucket has had them, and they were deleted or "
                + "replaced there.");
        }
        return result;
    }

    private static WebApplicationBuilder Compose(FileInfo? settings, DirectoryInfo? data)
    {
        if (data is { Exists: false }) throw new UsageException($"--data: '{data.FullName}' does not exist.");
        var builder = Settings.CreateBuilder();
        builder.Logging.ClearProviders();
        if (settings is not null) Settings.AddFile(builder.Configuration, settings.FullName);
        if (data is not null)
        {
            Settings.AddFile(builder.Configuration, DataDirectory.GetSettingsPath(data.FullName), isOptional: true);
            builder.Configuration.AddInMemoryCollection(
                [new("Storage:Files:Folder", Path.Combine(data.FullName, "objects"))]);
            DataStoreCheck.Verify(data.FullName, builder.Configuration);
        }
        if (!ObjectStores.Add(builder)) throw new UsageException("The settings have no Storage section.");
        SharedOriginals.Add(builder.Services, builder.Configuration);
        return Settings.Validate(builder.Services) is { Count: > 0 } failures
            ? throw new UsageException(failures)
            : builder;
    }

    private sealed record Item(string Name, long Bytes, Func<CancellationToken, Task<string?>> Move);
}
