using Millrace.Drills.History;
using Millrace.Drills.Loading;
using Millrace.Drills.Running;
using Millrace.Harness.Hosts;
using Millrace.Harness.Load;

namespace Millrace.Drills.Soak;

/// <summary>Adds <c>srcset</c> bursts and quiet periods to a drill's uploads and jobs.</summary>
/// <param name="port">The port of the source server.</param>
internal sealed class SoakLoad(DrillContext context, int port, Random random)
{
    private const double BurstsPerSecond = 2;
    private const double NewUrlFraction = 0.6;
    private const int BusySeconds = 100;

    // The range includes the 15.5 seconds after which libvips would stop its idle threads.
    private const int QuietSecondsMin = 13;
    private const int QuietSecondsMax = 20;

    // A background refresh is billed but invisible to clients, so sources must not expire during a run.
    private const int SourceMaxAgeSeconds = 86_400;

    private static readonly int[] Widths = [160, 320, 480, 640];

    // Sharpening needs libvips. The other options take the fast path.
    private static readonly string[] Options = ["f:jpg", "f:webp", "f:jpg/sh:0.5"];

    private readonly Random _quietRandom = new(random.Next());
    private readonly List<Burst> _bursts = [];
    private volatile bool _isQuiet;

    public static LoadPlan Plan { get; } = new()
    {
        ConversionsPerSecond = 2.5,
        JobsPerSecond = 0.3,
        IsFixed = true,
        Timeout = TimeSpan.FromSeconds(30),
        ResubmitsJobs = false,
    };

    /// <summary>Serves the photos, and waits until every edge lets the drill's tenants request them.</summary>
    public static async Task<SourceServers> StartSourcesAsync(DrillContext context, CancellationToken cancellationToken)
    {
        var region = context.Region;
        var photos = Enumerable.Range(0, region.Photos.Count).Select(i => new TestImage("", region.Photos[i], ""));
        var sources = await SourceServers.StartAsync(HostNetwork.ClientAddress, [.. photos], SourceMaxAgeSeconds);
        foreach (var caller in context.Callers)
            await region.AllowSourcesAsync(caller.Tenant, sources, cancellationToken);
        // The feed is ordered, so an edge that accepts a newer key also has these settings.
        await region.CreateCallersAsync("feed marker", 1, cancellationToken);
        return sources;
    }

    public Task RunAsync(CancellationToken stop) => Task.WhenAll(
        new Pump(Plan.InFlightMax, context.Time).RunAsync(() => _isQuiet ? 0 : BurstsPerSecond, SendBurstAsync, stop),
        InsertQuietPeriodsAsync(stop));

    // A new URL needs conversions. Its photo has been seen before, so false strikes against a photo would add up.
    private Task SendBurstAsync(int number)
    {
        var photos = context.Region.Photos;
        var isNew = number == 0 || random.NextDouble() < NewUrlFraction;
        if (isNew)
        {
            _bursts.Add(new Burst(
                context.Callers[random.Next(context.Callers.Count)],
                (number * photos.Count) + SelectPopular(photos.Count), Options[random.Next(Options.Length)]));
        }
        var (caller, file, options) = isNew ? _bursts[^1] : _bursts[SelectPopular(_bursts.Count)];
        return Task.WhenAll(Widths.Select(width => context.ImageUrls.GetAsync(
            caller, $"w:{width}/{options}/plain/http://{HostNetwork.ClientName}:{port}/{file}.jpg", Operation.Convert,
            new TestImage($"corpus-{file % photos.Count}/w:{width}/{options}", photos[file], ""))));
    }

    // Approximates a Zipf distribution: index n is selected with a probability proportional to 1 / (n + 1).
    private int SelectPopular(int count) => (int)Math.Pow(count + 1, random.NextDouble()) - 1;

    private async Task InsertQuietPeriodsAsync(CancellationToken stop)
    {
        for (var seconds = BusySeconds / 2; await context.TryWaitAsync(seconds, stop); seconds = BusySeconds)
        {
            SetQuiet(true);
            await context.TryWaitAsync(
                double.Lerp(QuietSecondsMin, QuietSecondsMax, _quietRandom.NextDouble()), stop);
            SetQuiet(false);
        }
    }

    private void SetQuiet(bool isQuiet)
    {
        _isQuiet = isQuiet;
        (context.ConversionsPerSecond, context.JobsPerSecond) =
            isQuiet ? (0, 0) : (Plan.ConversionsPerSecond, Plan.JobsPerSecond);
        context.History.Append(new() { F = Operation.Quiet, Type = isQuiet ? EntryType.Invoke : EntryType.Ok });
    }

    private sealed record Burst(Caller Caller, int File, string Options);
}
