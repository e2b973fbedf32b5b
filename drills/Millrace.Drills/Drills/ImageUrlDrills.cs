using System.Globalization;
using System.Text.Json.Nodes;
using Millrace.Drills.Checkers;
using Millrace.Drills.Faults;
using Millrace.Drills.History;
using Millrace.Drills.Loading;
using Millrace.Drills.Running;
using Millrace.Harness.Hosts;
using Millrace.Harness.Load;
using Millrace.Harness.Watch;

namespace Millrace.Drills.Drills;

/// <summary>A drill for image URLs: faulty sources, caches and clients must not affect other requests.</summary>
internal static class ImageUrlDrills
{
    // An unsigned URL gets a file that is not an image only if its dialect names the option raw.
    private const string Dialects = """
        { "dialects": [
          { "name": "imgproxy", "sizes": ["*x*"] },
          { "name": "imgproxy", "pathPrefix": "/files", "sizes": ["original"], "options": ["raw"] }
        ] }
        """;

    private const string HealthyOperation = "picture";
    private const string StuckOperation = "stuck picture";
    private const string UncachedOperation = "uncached picture";
    private const string Readers = "clients download large files slowly";
    private const string Sources = "source servers hang and fail";
    private const double FailedShareMax = 0.02;
    private const int TenantCount = 5;

    // Edges serve some requests from the cache, and revalidate the source for others.
    private const int SourceMaxAgeSeconds = 5;

    public static IReadOnlyList<Drill> All { get; } =
    [
        new("pictures", "When clients download large files slowly, source servers hang or fail, an edge's cache disk "
            + "is full, or an edge is killed while writing to its cache, other requests still succeed and no URL "
            + "returns the wrong image.",
            ActAsync)
        {
            WarmUpAsync = WarmUpAsync,
            Limits = new() { FailureRateMax = FailedShareMax },
            Checks = static (_, facts) =>
            [
                BystanderChecker.Check(facts, 1.5), CheckResponses(facts), CheckUncached(facts),
                SameImageChecker.Check(facts, HealthyOperation),
            ],
        },
    ];

    // In a new region, compilation saturates the processors just when an edge must hash the large files.
    private static async Task WarmUpAsync(DrillRegion region, CancellationToken cancellationToken)
    {
        await using var sources = await SourceServers.StartAsync(
            HostNetwork.ClientAddress, region.Images, SourceMaxAgeSeconds);
        var callers = await CallersAsync(region, "pictures warm-up", TenantCount, sources, cancellationToken);
        using var client = new ApiClient(() => region.EdgeAddresses);
        var compilation = CompilerMonitor.WaitUntilFinishedAsync(
            [.. region.Region.Edges, .. region.Region.Workers], cancellationToken);
        await Task.WhenAll(callers.Select(async caller =>
        {
            for (var number = 0; !compilation.IsCompleted; number++)
            {
                var image = region.Images[number % region.Images.Count];
                var upload = await client.ConvertAsync(caller.Key, image.Bytes, image.Query, cancellationToken);
                var url = await client.SendAsync(
                    HttpMethod.Get, $"/t/{caller.Tenant}/unsafe/{GetImagePath(sources.Ports[0], number)}", caller.Key,
                    null, null, cancellationToken);
                if (Array.Find([upload, url], reply => reply.Status != 200) is { } failed)
                    throw new InvalidOperationException($"A warm-up request failed: {failed.Status} {failed.Code}");
            }
        }));
        await compilation;
    }

    private static async Task ActAsync(DrillContext context, CancellationToken cancellationToken)
    {
        var perSecond = 4 * context.LoadScale;
        const int underWayMax = 100;
        await using var sources = await SourceServers.StartAsync(
            HostNetwork.ClientAddress, context.Region.Images, SourceMaxAgeSeconds);
        var callers = await CallersAsync(
            context.Region, $"pictures {context.Random.Next()}", TenantCount, sources, cancellationToken);
        using var client = new ApiClient(() => context.Region.EdgeAddresses);
        var pictures = new ImageUrlRequests(client, context.History, cancellationToken);
        var pump = new Pump(underWayMax, context.Time);
        await BackgroundActivity.RunAsync(
            // The URLs vary enough that the cache is written continuously, and repeat enough to produce cache hits.
            stop => pump.RunAsync(
                () => perSecond,
                number => pictures.GetAsync(callers[0], GetImagePath(sources.Ports[0], number), HealthyOperation),
                stop),
            async () =>
            {
                await ReadSlowlyAsync(context, sources.Ports[0], [.. callers.Skip(2)], cancellationToken);
                await HangAsync(context, sources, pictures, callers[1], cancellationToken);
                var edge = context.Region.Role(AnyEdge(context));
                await context.InjectAsync(
                    new FullDiskFault(edge, context.Region.Disks[edge.Name]), 15, cancellationToken);
                await context.InjectAsync(
                    new KillFault(context.Region.Role(AnyEdge(context))), 5, cancellationToken);
                await context.WaitAsync(10, cancellationToken);
            },
            cancellationToken);
    }

    // Two of the three tenants have slow readers. All requests go to one edge, because memory limits apply per edge.
    private static async Task ReadSlowlyAsync(
        DrillContext context, int port, IReadOnlyList<Caller> tenants, CancellationToken cancellationToken)
    {
        const int readersPerTenant = 4;
        var perSecond = 3 * context.LoadScale;
        const int underWayMax = 100;
        var edge = context.Region.EdgeAddresses[0];
        var origin = string.Create(CultureInfo.InvariantCulture, $"http://{HostNetwork.ClientName}:{port}");
        var readers = tenants.Take(2).Select(tenant => new SlowReaders(edge, tenant, context.Time)).ToList();
        using var client = new ApiClient(() => [edge]);
        var images = new ImageUrlRequests(client, context.History, cancellationToken);
        context.Faults.Record(Readers, EntryType.Invoke, "");
        await BackgroundActivity.RunAsync(
            stop => Task.WhenAll(
                readers.Select(each => each.RunAsync(origin + SourceServers.LargeFiles, readersPerTenant, stop))),
            async () =>
            {
                await context.WaitAsync(3, cancellationToken);
                // Every request has a new source URL, so none is a cache hit. The pump waits for the responses while
                // the readers are still connected.
                await BackgroundActivity.RunAsync(
                    stop => new Pump(underWayMax, context.Time).RunAsync(
                        () => perSecond,
                        number => images.GetAsync(
                            tenants[number % tenants.Count],
                            FormattableString.Invariant($"w:100/plain/{origin}/{number}.jpg"), UncachedOperation),
                        stop),
                    () => context.WaitAsync(25, cancellationToken), cancellationToken);
                context.Faults.Record(
                    Readers, readers.All(each => each.Downloading > 0) ? EntryType.Ok : EntryType.Info,
                    $"{string.Join(" and ", readers.Select(each => each.Downloading))} downloads were in progress");
            },
            cancellationToken);
        context.Faults.Record(Readers, EntryType.Ok, "", Operation.Heal);
    }

    // Sends enough requests to exhaust an edge's fetch slots if each request held one while its source hangs.
    private static async Task HangAsync(
        DrillContext context, SourceServers sources, ImageUrlRequests pictures, Caller culprit,
        CancellationToken cancellationToken)
    {
        const double perSecond = 30;
        const int underWayMax = 1_000;
        context.Faults.Record(Sources, EntryType.Invoke, "");
        var pump = new Pump(underWayMax, context.Time);
        using var client = new ApiClient(() => context.Region.EdgeAddresses);
        await BackgroundActivity.RunAsync(
            stop => pump.RunAsync(
                () => perSecond,
                number => pictures.GetAsync(
                    culprit, GetImagePath(sources.Ports[1 + (number % 2)], number), StuckOperation), stop),
            () => context.WaitAsync(20, cancellationToken), cancellationToken);
        var trace = string.Create(
            CultureInfo.InvariantCulture, $"{sources.Hung} source fetches hung, {sources.Failed} failed");
        context.Faults.Record(Sources, sources is { Hung: > 0, Failed: > 0 } ? EntryType.Ok : EntryType.Info, trace);
        context.Faults.Record(Sources, EntryType.Ok, "", Operation.Heal);
    }

    /// <summary>
    /// Creates tenants that may use unsigned URLs for all sources, including those of <see cref="SlowReaders"/>. An
    /// edge that accepts their keys also has these settings.
    /// </summary>
    public static Task<IReadOnlyList<Caller>> CallersAsync(
        DrillRegion region, string prefix, int count, SourceServers sources, CancellationToken cancellationToken) =>
        region.CreateCallersAsync(prefix, count, cancellationToken, async name =>
        {
            var tenant = await region.Region.Management!.CreateTenantAsync(name, cancellationToken);
            await region.AllowSourcesAsync(tenant, sources, cancellationToken);
            await region.Region.Management.PutAsync(
                $"/admin/v1/tenants/{tenant}/dialects", JsonNode.Parse(Dialects)!.AsObject(), cancellationToken);
            return tenant;
        });

    private static string GetImagePath(int port, int number) => string.Create(
        CultureInfo.InvariantCulture,
        $"w:{100 + (number % 40)}/plain/http://{HostNetwork.ClientName}:{port}/{number % 3}.jpg");

    private static CheckResult CheckResponses(HistoryIndex facts)
    {
        var ends = facts.GetEntries(HealthyOperation).Where(entry => entry.Type is not EntryType.Invoke).ToList();
        var failed = ends.Where(entry => !HistoryIndex.IsOk(entry)).ToList();
        var phases = Phase.From(facts, HealthyOperation);
        return CheckResult.Expect(
            "images", ends.Count > 0 && failed.Count <= ends.Count * FailedShareMax, string.Create(
                CultureInfo.InvariantCulture,
                $"{failed.Count} of {ends.Count} requests for healthy sources failed (limit "
                + $"{FailedShareMax:0.0 %}); p99 {phases[1].P99Ms:0} ms"));
    }

    private static CheckResult CheckUncached(HistoryIndex facts)
    {
        var ends = facts.GetEntries(UncachedOperation).Where(entry => entry.Type is not EntryType.Invoke).ToList();
        var failed = ends.Where(entry => !HistoryIndex.IsOk(entry))
            .Select(entry => $"{entry.Tenant} {entry.Key}: {entry.Status} {entry.Error}").ToList();
        return CheckResult.From(
            "readers", ends.Count, $"{failed.Count} of {ends.Count} uncached images failed during slow downloads",
            failed);
    }

    private static string AnyEdge(DrillContext context) =>
        FormattableString.Invariant($"edge-{context.Random.Next(DrillRegion.Edges) + 1}");
}
