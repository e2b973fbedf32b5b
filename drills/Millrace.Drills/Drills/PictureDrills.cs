using System.Globalization;
using System.Text.Json.Nodes;
using Millrace.Drills.Faults;
using Millrace.Drills.History;
using Millrace.Drills.Hosts;
using Millrace.Drills.Judging;
using Millrace.Drills.Loading;
using Millrace.Drills.Running;

namespace Millrace.Drills.Drills;

/// <summary>Pictures by URL: what is wrong with their sources and with the cache is nobody else's.</summary>
internal static class PictureDrills
{
    private const string Shown = "picture";
    private const string Stuck = "stuck picture";
    private const string Sources = "sources of pictures hang and fail";
    private const double FailedShareMax = 0.02;

    public static IReadOnlyList<Drill> All { get; } =
    [
        new("pictures", "Sources of pictures hang and fail under load, the disk of an edge's cache is full, and an "
            + "edge is killed while it writes there: other pictures and requests go on, and no picture is another.",
            ActAsync)
        {
            Limits = new() { FailedShareMax = FailedShareMax },
            Judge = static (_, facts) => [Bystanders.Judge(facts, 1.5), JudgeAnswers(facts), JudgeBytes(facts)],
        },
    ];

    private static async Task ActAsync(Scene scene, CancellationToken cancellationToken)
    {
        const double perSecond = 4;
        const int underWayMax = 100;
        await using var sources = await PictureSources.StartAsync(
            HostNetwork.ClientAddress, scene.Region.Images, cancellationToken);
        var callers = await CallersAsync(scene, sources, cancellationToken);
        using var client = new ApiClient(() => scene.Region.EdgeAddresses);
        var pictures = new ShownPictures(client, scene.Book, cancellationToken);
        var pump = new Pump(underWayMax, scene.Time);
        await Meanwhile.RunAsync(
            // Many are asked for again, so that the cache is written all the time; others are there.
            stop => pump.RunAsync(
                () => perSecond,
                number => pictures.ShowAsync(callers[0], PictureOf(sources.Ports[0], number), Shown), stop),
            async () =>
            {
                await HangAsync(scene, sources, pictures, callers[1], cancellationToken);
                var edge = scene.Region.Role(AnyEdge(scene));
                await scene.DoAsync(new FullDiskFault(edge, scene.Region.Disks[edge.Name]), 15, cancellationToken);
                await scene.DoAsync(
                    new KillFault(scene.Region.Role(AnyEdge(scene))), 5, cancellationToken);
                await scene.PassAsync(10, cancellationToken);
            },
            cancellationToken);
    }

    // More than one edge has turns for, if each held one as long as its source does not answer.
    private static async Task HangAsync(
        Scene scene, PictureSources sources, ShownPictures pictures, Caller culprit,
        CancellationToken cancellationToken)
    {
        const double perSecond = 30;
        const int underWayMax = 1_000;
        scene.Faults.Note(Sources, EntryType.Invoke, "");
        var pump = new Pump(underWayMax, scene.Time);
        using var client = new ApiClient(() => scene.Region.EdgeAddresses);
        await Meanwhile.RunAsync(
            stop => pump.RunAsync(
                () => perSecond,
                number => pictures.ShowAsync(culprit, PictureOf(sources.Ports[1 + (number % 2)], number), Stuck), stop),
            () => scene.PassAsync(20, cancellationToken), cancellationToken);
        var trace = string.Create(
            CultureInfo.InvariantCulture, $"{sources.Hung} requests of edges hung, {sources.Failed} failed");
        scene.Faults.Note(Sources, sources is { Hung: > 0, Failed: > 0 } ? EntryType.Ok : EntryType.Info, trace);
        scene.Faults.Note(Sources, EntryType.Ok, "", Operation.Heal);
    }

    // Two tenants whose URLs need no signature, each of all three sources; edges know them when one is answered.
    private static async Task<IReadOnlyList<Caller>> CallersAsync(
        Scene scene, PictureSources sources, CancellationToken cancellationToken)
    {
        var management = scene.Region.Region.Management!;
        return await scene.Region.CallersAsync(
            $"pictures {scene.Random.Next()}", 2, cancellationToken, async name =>
            {
                var tenant = await management.TenantAsync(name, cancellationToken);
                var listed = new JsonArray([.. sources.Ports.Select(port => new JsonObject
                {
                    ["scheme"] = "http",
                    ["host"] = HostNetwork.ClientName,
                    ["port"] = port,
                })]);
                var path = $"/admin/v1/tenants/{tenant}/";
                await management.PutAsync(path + "sources", new JsonObject { ["sources"] = listed }, cancellationToken);
                await management.PutAsync(path + "pictures", new JsonObject { ["unsigned"] = true }, cancellationToken);
                return tenant;
            });
    }

    private static string PictureOf(int port, int number) => string.Create(
        CultureInfo.InvariantCulture,
        $"w:{100 + (number % 40)}/plain/http://{HostNetwork.ClientName}:{port}/{number % 3}.jpg");

    private static Ruling JudgeAnswers(Facts facts)
    {
        var ends = facts.Of(Shown).Where(entry => entry.Type is not EntryType.Invoke).ToList();
        var failed = ends.Where(entry => !Facts.IsOk(entry)).ToList();
        var phases = Phase.Of(facts, Shown);
        return Ruling.Expect(
            "pictures", ends.Count > 0 && failed.Count <= ends.Count * FailedShareMax, string.Create(
                CultureInfo.InvariantCulture,
                $"{failed.Count} of {ends.Count} pictures of sources that are well failed (at most "
                + $"{FailedShareMax:0.0 %}); p99 {phases[1].P99Ms:0} ms"));
    }

    // What was half written when its edge was killed is never shown.
    private static Ruling JudgeBytes(Facts facts)
    {
        var urls = facts.Of(Shown).Where(entry => entry.Type is EntryType.Ok).GroupBy(entry => entry.Key).ToList();
        var wrong = urls.Where(url => url.Select(entry => entry.Sha256).Distinct().Count() > 1)
            .Select(url => $"{url.Key}: {url.Select(entry => entry.Sha256).Distinct().Count()} pictures").ToList();
        return Ruling.Of(
            "bytes", urls.Count, $"{urls.Count - wrong.Count} of {urls.Count} URLs had one picture each", wrong);
    }

    private static string AnyEdge(Scene scene) =>
        FormattableString.Invariant($"edge-{scene.Random.Next(DrillRegion.Edges) + 1}");
}
