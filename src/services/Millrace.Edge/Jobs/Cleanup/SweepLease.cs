using System.Globalization;
using System.Security.Cryptography;
using Millrace.Core.Objects;

namespace Millrace.Edge.Jobs.Cleanup;

/// <summary>
/// Announces in the object store that this edge takes part in the cleanup, and finds the other edges that do. Only the
/// store's clock decides whether a lease has expired. Edges may briefly disagree, which repeats or delays some cleanup
/// but does no harm. Thread-safe.
/// </summary>
/// <param name="id">A random number that identifies this process.</param>
/// <param name="prefix">The key prefix of the leases for one task.</param>
/// <param name="lifetime">How long a lease is valid.</param>
internal sealed class SweepLease(IObjectStore store, ulong id, string prefix, TimeSpan lifetime, TimeProvider time)
{
    /// <summary>The key prefix of the cleanup's leases, which are empty objects.</summary>
    public const string Prefix = "sweepers/";

    /// <summary>The lifetime of the cleanup's leases. It exceeds the longest default pause between sweeps.</summary>
    public static readonly TimeSpan Lifetime = TimeSpan.FromMinutes(20);

    private const int EdgesMax = 1_000;
    private static readonly TimeSpan ReleaseTimeout = TimeSpan.FromSeconds(2);

    private readonly ObjectKey _key = ObjectKey.Parse(prefix + id.ToString("x16", CultureInfo.InvariantCulture));
    private readonly TimeSpan _renewalInterval = TimeSpan.FromMinutes(Math.Min(1, lifetime.TotalMinutes / 3));
    private volatile Renewal? _last;

    /// <summary>Returns a random ID for a lease.</summary>
    public static ulong CreateId() => BitConverter.ToUInt64(RandomNumberGenerator.GetBytes(sizeof(ulong)));

    /// <summary>Renews the lease unless it was renewed recently, and returns this edge's share.</summary>
    /// <exception cref="IOException">An object store operation failed.</exception>
    public async Task<SweepShare> RenewAsync(CancellationToken cancellationToken)
    {
        var now = time.GetUtcNow();
        if (_last is { } last && (now - last.At).Duration() < _renewalInterval) return last.Share;
        await store.PutAsync(_key, Stream.Null, 0, PutMode.Replace, cancellationToken);
        var own = await store.HeadAsync(_key, cancellationToken)
            ?? throw new IOException($"The object store accepted '{_key}' but did not return it.");
        var share = new SweepShare(id, await ListOthersAsync(own.ModifiedAt - lifetime, cancellationToken));
        _last = new Renewal(now, share);
        return share;
    }

    /// <summary>Deletes the lease, so that the other edges take over without waiting for it to expire.</summary>
    public async Task ReleaseAsync()
    {
        if (_last is null) return;
        using var timeout = new CancellationTokenSource(ReleaseTimeout, time);
        try
        {
            await store.DeleteAsync(_key, timeout.Token);
        }
        catch (Exception exception) when (exception is IOException or OperationCanceledException)
        {
            // The other edges take over when the lease expires.
        }
    }

    private async Task<List<ulong>> ListOthersAsync(DateTimeOffset expiredBefore, CancellationToken cancellationToken)
    {
        var others = new List<ulong>();
        await foreach (var head in store.ListAsync(prefix, null, cancellationToken).Take(EdgesMax))
        {
            var name = head.Key.ToString()[prefix.Length..];
            if (head.Key == _key
                || !ulong.TryParse(name, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out var other))
            {
                continue;
            }
            if (head.ModifiedAt < expiredBefore) await store.DeleteAsync(head.Key, cancellationToken);
            else others.Add(other);
        }
        return others;
    }

    private sealed record Renewal(DateTimeOffset At, SweepShare Share);
}
