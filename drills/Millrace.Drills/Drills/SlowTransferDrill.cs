using System.Globalization;
using Millrace.Drills.Checkers;
using Millrace.Drills.History;
using Millrace.Drills.Loading;
using Millrace.Drills.Running;
using Millrace.Harness.Hosts;
using Millrace.Harness.Load;

namespace Millrace.Drills.Drills;

/// <summary>
/// A drill for slow and stalled writers and readers. They belong to the same tenant as the requests that are checked,
/// because the fair shares would protect another tenant anyway. All use one edge, because its limits are at stake.
/// </summary>
internal static class SlowTransferDrill
{
    private const string Fault = "slow and stalled transfers";
    private const string SameTenant = "same tenant";

    // Together, their declared sizes exceed an edge's 512 MiB for request bodies.
    private const int StalledClients = 17;
    private const int SlowWriters = 4;
    private const int Downloads = 2;
    private const int TusClients = 3;
    private const int TusBytesPerSecond = 4_000;

    // Far below the 30 seconds for which a request would wait for a stalled client.
    private const double LatencySecondsMax = 10;

    public static Drill Drill { get; } = new(
        "slow-transfers", "An upload at 20 KB per second succeeds, and a stalled one gets 408. A slow or stalled "
        + "tus upload gets 423, and continues on another edge. While large uploads stall, downloads are slow and "
        + "results stay unread, the same tenant's uploads and uncached image URLs succeed within 10 s.",
        ActAsync)
    {
        Checks = static (_, facts) => [CheckSameTenant(facts)],
    };

    private static async Task ActAsync(DrillContext context, CancellationToken cancellationToken)
    {
        var (region, edge) = (context.Region, context.Region.EdgeAddresses[0]);
        await using var sources = await SourceServers.StartAsync(HostNetwork.ClientAddress, region.Images, 0);
        var prefix = $"transfers {context.Random.Next()}";
        var caller = (await ImageUrlDrills.CallersAsync(region, prefix, 1, sources, cancellationToken))[0];
        var origin = string.Create(CultureInfo.InvariantCulture, $"http://{HostNetwork.ClientName}:{sources.Ports[0]}");
        using var client = new ApiClient(() => [edge]);
        var urls = new ImageUrlRequests(client, context.History, cancellationToken);
        var uploads = new Conversions(client, context.History, cancellationToken);
        using var slow = new SlowUploads(edge, caller, region.Images[0].Bytes, context.Time);
        using var tus = new SlowTusUploads(region.EdgeAddresses, caller, region.Images[0].Bytes, context.Time);
        var readers = new SlowReaders(edge, caller, context.Time);

        context.Faults.Record(Fault, EntryType.Invoke, "");
        await BackgroundActivity.RunAsync(
            stop => Task.WhenAll(
                readers.RunAsync(origin + SourceServers.LargeFiles, Downloads, stop),
                new Pump(100, context.Time).RunAsync(() => 2 * context.LoadScale, RequestAsync, stop)),
            async () =>
            {
                await TransferAsync(context, slow, tus, cancellationToken);
                var trace = FormattableString.Invariant($"{readers.Downloading} slow downloads were in progress");
                context.Faults.Record(Fault, readers.Downloading > 0 ? EntryType.Ok : EntryType.Info, trace);
            },
            cancellationToken);
        context.Faults.Record(Fault, EntryType.Ok, "", Operation.Heal);

        // Every URL has a new source, so none is a cache hit.
        Task RequestAsync(int number) => number % 2 == 0
            ? urls.GetAsync(caller, FormattableString.Invariant($"w:100/plain/{origin}/{number}.jpg"), SameTenant)
            : uploads.ConvertAsync(caller, region.Images[0], SameTenant);
    }

    private static async Task TransferAsync(
        DrillContext context, SlowUploads slow, SlowTusUploads tus, CancellationToken cancellationToken)
    {
        var writers = Start(SlowWriters, () => slow.SendSlowlyAsync(cancellationToken));
        var stalled = Start(StalledClients, () => slow.StallAsync(cancellationToken));
        var slowTus = Start(TusClients, () => tus.UploadAsync(TusBytesPerSecond, cancellationToken));
        var stalledTus = Start(TusClients, () => tus.UploadAsync(bytesPerSecond: 0, cancellationToken));
        var resume = new TaskCompletionSource();
        var unread = new List<Task<string>>();
        for (var client = 0; client < StalledClients; client++)
        {
            unread.Add(slow.ReadLateAsync(resume.Task, cancellationToken));
            // If these conversions coincided, the drill would measure their CPU time instead of the unread results.
            await context.WaitAsync(4, cancellationToken);
        }
        await context.WaitAsync(2 * LatencySecondsMax, cancellationToken);
        resume.SetResult();
        Expect(context, "slow uploads", "200", await writers);
        Expect(context, "stalled uploads", "408", await stalled);
        Expect(context, "slow tus uploads", SlowTusUploads.Resumed, await slowTus);
        Expect(context, "stalled tus uploads", SlowTusUploads.Resumed, await stalledTus);
        Expect(context, "late reads", "200", await Task.WhenAll(unread));
    }

    private static Task<string[]> Start(int count, Func<Task<string>> run) =>
        Task.WhenAll(Enumerable.Range(0, count).Select(_ => run()));

    private static void Expect(DrillContext context, string name, string status, string[] outcomes)
    {
        var others = outcomes.Where(outcome => outcome != status).ToList();
        var text = FormattableString.Invariant($"{others.Count} of {outcomes.Length} did not end with {status}");
        context.Results.Add(CheckResult.From(name, outcomes.Length, text, others));
    }

    private static CheckResult CheckSameTenant(HistoryIndex facts)
    {
        var spans = RequestSpan.From(facts, SameTenant).ToList();
        var failed = spans.Count(span => span.Type is not EntryType.Ok);
        var seconds = spans.Select(span => (span.ToNs - span.FromNs) / 1e9).DefaultIfEmpty().Max();
        return CheckResult.Expect(
            SameTenant, spans.Count > 0 && failed == 0 && seconds <= LatencySecondsMax, string.Create(
                CultureInfo.InvariantCulture,
                $"{failed} of {spans.Count} requests failed, and the slowest took {seconds:0.0} s "
                + $"(limit {LatencySecondsMax:0})"));
    }
}
