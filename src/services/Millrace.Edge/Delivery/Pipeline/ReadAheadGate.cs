using Microsoft.Extensions.Options;
using Millrace.Edge.Admission;
using Millrace.Edge.Admission.State;
using Millrace.Edge.Conversion;
using Millrace.Edge.Delivery.Sources;

namespace Millrace.Edge.Delivery.Pipeline;

/// <summary>
/// Limits how far downloads run ahead of the kernels, so that a burst of requests waits without its sources in memory.
/// Each tenant's origin has its own limit, so a slow origin delays no other. The limit leaves room for as many
/// downloads as <see cref="HostGate"/> allows, and likewise one source can use at most half. Thread-safe.
/// </summary>
internal sealed class ReadAheadGate(
    AdmissionGate admission, IOptions<SourceOptions> sources, IOptions<ConvertOptions> conversions, TimeProvider time)
{
    private const long SourcesPerKernel = 4;
    private const long SourcesMin = 16;

    private readonly Lock _lock = new();
    private readonly Dictionary<(string Tenant, string Origin), Origin> _origins = [];

    /// <summary>Waits for a slot, and then runs the download and the conversion of a source.</summary>
    /// <returns>The result, which is an error if no slot became free within the request timeout.</returns>
    public async Task<ImageResult> RunAsync(
        SourceRequest request, Func<Task<ImageResult>> run, CancellationToken abandoned)
    {
        var key = (request.Tenant, GetOrigin(request.Source));
        var origin = AddUser(key);
        try
        {
            var downloaded = Math.Max(SourcesMin, SourcesPerKernel * admission.Limits.Lanes);
            origin.Slots.Resize(sources.Value.PerHostMax + downloaded);
            using var slot = origin.Slots.TryEnter(request.Source, 1)
                ?? await WaitAsync(origin.Slots, request.Source, abandoned);
            return slot is null
                ? new ImageResult.Failed(OverloadErrors.From(AdmissionVerdict.WaitTooLong, admission.RetryAfter()))
                : await run();
        }
        finally
        {
            RemoveUser(key, origin);
        }
    }

    // Returns the scheme with the host or bucket.
    private static string GetOrigin(string source)
    {
        var host = source.IndexOf("//", StringComparison.Ordinal) + 2;
        var path = host < source.Length ? source.IndexOf('/', host) : -1;
        return path < 0 ? source : source[..path];
    }

    private Origin AddUser((string Tenant, string Origin) key)
    {
        lock (_lock)
        {
            if (!_origins.TryGetValue(key, out var origin)) _origins[key] = origin = new();
            origin.Users++;
            return origin;
        }
    }

    private void RemoveUser((string Tenant, string Origin) key, Origin origin)
    {
        lock (_lock)
        {
            if (--origin.Users == 0) _origins.Remove(key);
        }
    }

    private async Task<FairPermit?> WaitAsync(FairLimiter slots, string source, CancellationToken abandoned)
    {
        using var timeout = new CancellationTokenSource(conversions.Value.RequestTimeout, time);
        using var linked = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, abandoned);
        try
        {
            return await slots.EnterAsync(source, 1, linked.Token);
        }
        catch (OperationCanceledException) when (!abandoned.IsCancellationRequested)
        {
            return null;
        }
    }

    private sealed class Origin
    {
        public FairLimiter Slots { get; } = new(1);

        public int Users { get; set; }
    }
}
