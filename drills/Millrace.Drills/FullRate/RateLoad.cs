using System.Net.Http.Headers;
using Millrace.Engines;
using Millrace.Harness.Load;
using Millrace.Harness.Running;

namespace Millrace.Drills.FullRate;

/// <summary>
/// Offers requests at a fixed rate, whether or not earlier ones have been answered. A latency counts from the time at
/// which the request was due.
/// </summary>
internal sealed class RateLoad(RatePlan plan, ImageClient client, ImageJudge judge, TimeProvider time) : IDisposable
{
    private const string PhotoPath = "photo.jpg";
    private const int WarmRequestsAtOnce = 16;
    private const int WarmAttemptsMax = 20;

    // An edge finds the result in the shared cache if another one has converted it this many tenants earlier.
    private const int WarmDistance = 200;

    // The changed tenants are among the largest, so that a stale image would be requested.
    private const int ChangedTenants = 200;

    // A deleted original soon returns. Each request for it asks the store, and would replace a hit.
    private const int DeletedForChanges = 5;
    private const int Widths = 500;
    private const int BusyTenants = 100;

    // The backlog of a rate that is too high must end before the next rate is tried.
    private const int InFlightMax = 50_000;

    private static readonly TimeSpan Tick = TimeSpan.FromMilliseconds(2);
    private static readonly TimeSpan BusyInterval = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan BusyTimeout = TimeSpan.FromMinutes(10);
    private static readonly TimeSpan ChangeInterval = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan ResponseTimeout = TimeSpan.FromMinutes(1);

    private readonly Photos _photos = new(Checkout.Root);
    private readonly HttpClient _api = new(new SocketsHttpHandler { UseProxy = false }) { Timeout = ResponseTimeout };
    private readonly TenantMix _tenants = new(plan.Tenants);
    private readonly Random _random = new(1);
    private readonly Queue<(int Tenant, int Change)> _deleted = [];
    private int _turns;
    private int _conversions;
    private int _inFlight;

    /// <summary>The edges that receive requests.</summary>
    public required IReadOnlyList<RoleProcess> Edges { get; set; }

    /// <summary>The number of acknowledged replacements and deletions.</summary>
    public int Changes { get; private set; }

    /// <summary>Requests each tenant's image from each of some edges.</summary>
    /// <exception cref="InvalidOperationException">An image was not served.</exception>
    public async Task WarmAsync(IReadOnlyList<RoleProcess> edges, CancellationToken cancellationToken)
    {
        var requests =
            from step in Enumerable.Range(0, plan.Tenants + (edges.Count * WarmDistance))
            from edge in edges.Index()
            let tenant = plan.Tenants - 1 - step + (edge.Index * WarmDistance)
            where tenant >= 0 && tenant < plan.Tenants
            select (Edge: edge.Item, Tenant: tenant);
        var options =
            new ParallelOptions { MaxDegreeOfParallelism = WarmRequestsAtOnce, CancellationToken = cancellationToken };
        await Parallel.ForEachAsync(requests, options, (each, canceled) => WarmAsync(each.Edge, each.Tenant, canceled));
    }

    /// <exception cref="InvalidOperationException">A photo was not stored.</exception>
    public async Task StorePhotosAsync()
    {
        for (var tenant = 0; tenant < _photos.Count; tenant++)
        {
            if (!await TryWriteAsync(tenant, PhotoPath, _photos[tenant]))
                throw new InvalidOperationException("A photo could not be stored.");
        }
    }

    /// <summary>Offers the load for the length of a timeline, and waits for the responses.</summary>
    public async Task RunAsync(RateTimeline timeline, CancellationToken cancellationToken)
    {
        var offering = Task.Factory.StartNew(
            () => Offer(timeline, cancellationToken), cancellationToken, TaskCreationOptions.LongRunning,
            TaskScheduler.Default);
        while (!offering.IsCompleted)
        {
            await ChangeAsync();
            await Task.Delay(ChangeInterval, time, cancellationToken);
        }
        await offering;

        // A request that is still unanswered then does not count as a success.
        var end = time.GetTimestamp();
        while (Volatile.Read(ref _inFlight) > 0 && time.GetElapsedTime(end) < ResponseTimeout)
            await Task.Delay(Tick, time, cancellationToken);
    }

    /// <summary>
    /// Sends a few requests to each edge until it is canceled. An edge that is idle while another is measured or warmed
    /// would stop reading the notices, and then ask the store about every tenant.
    /// </summary>
    public async Task KeepEdgesBusyAsync(CancellationToken cancellationToken)
    {
        for (var step = 0; !cancellationToken.IsCancellationRequested; step++)
        {
            var tenant = step % BusyTenants;
            await Task.WhenAll(Edges.Select(edge => client.GetAsync(edge, tenant)))
                .WaitAsync(BusyTimeout, time, CancellationToken.None);
            await Task.Delay(BusyInterval, time, CancellationToken.None);
        }
    }

    public void Dispose() => _api.Dispose();

    private async ValueTask WarmAsync(RoleProcess edge, int tenant, CancellationToken cancellationToken)
    {
        for (var attempt = 1; await client.GetAsync(edge, tenant) is { Error: { } error }; attempt++)
        {
            if (attempt == WarmAttemptsMax || error is ImageJudge.Stale or ImageJudge.Foreign)
                throw new InvalidOperationException($"{edge.Name} answers tenant {tenant} with: {error}");
            await Task.Delay(TimeSpan.FromSeconds(1), time, cancellationToken);
        }
    }

    // A thread of its own keeps the pace when the thread pool is busy.
    private void Offer(RateTimeline timeline, CancellationToken cancellationToken)
    {
        var start = time.GetTimestamp();
        for (var sent = 0L; sent < (long)timeline.Rate * timeline.Seconds; sent++)
        {
            var dueAt = start + (long)((double)sent / timeline.Rate * time.TimestampFrequency);
            while (time.GetTimestamp() < dueAt) cancellationToken.WaitHandle.WaitOne(Tick);
            cancellationToken.ThrowIfCancellationRequested();
            var isPhoto = sent % (timeline.Rate / RatePlan.ConversionsPerSecond) == 0;
            var second = (int)(sent / timeline.Rate);
            if (Volatile.Read(ref _inFlight) < InFlightMax) _ = SendAsync(timeline, second, dueAt, isPhoto);
            else timeline.Add(second, new(IsHit: false, "not sent, because too many are waiting"), default, isPhoto);
        }
    }

    private async Task SendAsync(RateTimeline timeline, int second, long dueAt, bool isPhoto)
    {
        var edges = Edges;
        var (tenant, target) = isPhoto ? CreateConversion() : (_tenants.Choose(_random), null);
        Interlocked.Increment(ref _inFlight);
        try
        {
            var outcome = await client.GetAsync(edges[_random.Next(edges.Count)], tenant, target);
            timeline.Add(second, outcome, time.GetElapsedTime(dueAt), isPhoto);
        }
        finally
        {
            Interlocked.Decrement(ref _inFlight);
        }
    }

    // No combination of a photo, a width and a quality repeats.
    private (int Tenant, string? Target) CreateConversion()
    {
        var (round, tenant) = Math.DivRem(_conversions++, _photos.Count);
        var options = FormattableString.Invariant($"w:{100 + (round % Widths)}/q:{80 - (round / Widths)}");
        return (tenant, TenantImages.Sign(tenant, options, PhotoPath));
    }

    private async Task ChangeAsync()
    {
        var isRestoring = _deleted.TryPeek(out var oldest) && Changes - oldest.Change >= DeletedForChanges;
        var tenant = isRestoring ? oldest.Tenant : _turns * 7 % Math.Min(ChangedTenants, plan.Tenants);
        var version = judge.BeginChange(tenant);
        var image = ImageJudge.IsDeletion(version) ? null : TenantImages.Create(tenant, version);
        if (!await TryWriteAsync(tenant, TenantImages.Path, image)) return;
        judge.Acknowledge(tenant);
        if (isRestoring) _deleted.Dequeue();
        else _turns++;
        if (image is null) _deleted.Enqueue((tenant, Changes));
        Changes++;
    }

    // Deletes the original if there is no file.
    private async Task<bool> TryWriteAsync(int tenant, string path, byte[]? file)
    {
        var edges = Edges;
        var url = new Uri(edges[Changes % edges.Count].Start.Address, $"/v1/originals/{path}");
        using var request = new HttpRequestMessage(file is null ? HttpMethod.Delete : HttpMethod.Put, url);
        request.Headers.Authorization = new AuthenticationHeaderValue("Bearer", BulkTenants.GetKey(tenant));
        request.Content = file is null ? null : new ByteArrayContent(file);
        try
        {
            using var response = await _api.SendAsync(request);
            return response.IsSuccessStatusCode;
        }
        catch (Exception exception) when (exception is HttpRequestException or TaskCanceledException)
        {
            return false;
        }
    }
}
