using System.Globalization;
using Millrace.Core.Objects;

namespace Millrace.Edge.Api.Originals;

/// <summary>The empty object that marks a single-use upload URL as used. Keys sort by the URL's expiration.</summary>
internal sealed class UploadClaim(Guid id, DateTimeOffset expiresAt)
{
    private const string Prefix = "original-upload-claims/";

    // Covers uploads that are still in progress, and differences between the edges' clocks.
    private static readonly TimeSpan Keep = TimeSpan.FromDays(1);

    private readonly ObjectKey _key = GetKey(id, expiresAt);

    public static async Task DeleteExpiredAsync(
        IObjectStore store, TimeProvider time, CancellationToken cancellationToken)
    {
        var end = GetKey(Guid.Empty, time.GetUtcNow() - Keep);
        var expired = store.ListAsync(Prefix, null, cancellationToken).TakeWhile(head => head.Key.CompareTo(end) < 0);
        await foreach (var head in expired) await store.DeleteAsync(head.Key, cancellationToken);
    }

    /// <summary>Returns true to only one caller, on any edge.</summary>
    public async Task<bool> TryTakeAsync(IObjectStore store) =>
        await store.PutAsync(_key, Stream.Null, 0, PutMode.Create, CancellationToken.None) == PutOutcome.Stored;

    public Task ReleaseAsync(IObjectStore store) => store.DeleteAsync(_key, CancellationToken.None);

    private static ObjectKey GetKey(Guid id, DateTimeOffset expiresAt) => ObjectKey.Parse(
        string.Create(CultureInfo.InvariantCulture, $"{Prefix}{expiresAt.ToUnixTimeSeconds():D12}.{id:N}"));
}
