using System.Globalization;
using Millrace.Core.Objects;

namespace Millrace.Edge.Api.Jobs.Cleanup;

/// <summary>
/// Announces in the object store that this edge takes part in the cleanup, and finds the other edges that do. Only the
/// store's clock decides whether a lease has expired. Edges may briefly disagree, which repeats or delays some cleanup
/// but does no harm. Thread-safe.
/// </summary>
/// <param name="id">A random number that identifies this process.</param>
internal sealed class SweepLease(IObjectStore store, ulong id, TimeProvider time)
{
    /// <summary>The key prefix of the leases, which are empty objects.</summary>
    public const string Prefix = "sweepers/";

    /// <summary>How long a lease is valid. It exceeds the longest pause between sweeps with default settings.</summary>
    public static readonly TimeSpan Lifetime = TimeSpan.FromMinutes(20);

    private const int EdgesMax = 1_000;
    private static readonly TimeSpan RenewalInterval = TimeSpan.FromMinutes(1);

    private readonly ObjectKey _key = ObjectKey.Parse(Prefix + id.ToString("x16", CultureInfo.InvariantCulture));
    private volatile Renewal? _last;

    /// <summary>Renews the lease unless it was renewed recently, and returns this edge's share.</summary>
    /// <exception cref="IOException">An object store operation failed.</exception>
    public async Task<SweepShare> RenewAsync(CancellationToken cancellationToken)
    {
        var now = time.GetUtcNow();
        if (_last is { } last && (now - last.At).Duration() < RenewalInterval) return last.Share;
        await store.PutAsync(_key, Stream.Null, 0, PutMode.Replace, cancellationToken);
        var own = await store.HeadAsync(_key, cancellationToken)
            ?? throw new IOException($"The object store accepted '{_key}' but did not return it.");
        var share = new SweepShare(id, await ListOthersAsync(own.ModifiedAt - Lifetime, cancellationToken));
        _last = new Renewal(now, share);
        return share;
    }

    /// <summary>Deletes the lease, so that the other edges take over without waiting for it to expire.</summary>
    /// <exception cref="IOException">An object store operation failed.</exception>
    public Task ReleaseAsync(CancellationToken cancellationToken) =>
        _last is null ? Task.CompletedTask : store.DeleteAsync(_key, cancellationToken);

    private async Task<List<ulong>> ListOthersAsync(DateTimeOffset expiredBefore, CancellationToken cancellationToken)
    {
        var others = new List<ulong>();
        await foreach (var head in store.ListAsync(Prefix, null, cancellationToken).Take(EdgesMax))
        {
            var name = head.Key.ToString()[Prefix.Length..];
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
