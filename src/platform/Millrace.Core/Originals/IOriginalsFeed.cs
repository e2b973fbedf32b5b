using Millrace.Core.Identity;

namespace Millrace.Core.Originals;

/// <summary>
/// The requests that an edge sends to the management service about stored originals. Methods throw
/// <see cref="IdentityFeedException"/> if the management service is unreachable. Thread-safe.
/// </summary>
public interface IOriginalsFeed
{
    /// <summary>Purges the images that were converted from a replaced or deleted original, in all regions.</summary>
    /// <param name="tag">The <see cref="StoredOriginal.CacheTag"/> of the outdated version.</param>
    ValueTask PurgeAsync(
        IdentityReader reader, string tenant, string source, string tag, CancellationToken cancellationToken);

    /// <summary>
    /// Returns whether a tenant was deleted and its grace period has ended. Returns false for an unknown tenant, which
    /// may only be missing because the database was restored from a backup.
    /// </summary>
    ValueTask<bool> IsErasedAsync(IdentityReader reader, string tenant, CancellationToken cancellationToken);
}

/// <summary>
/// The HTTP protocol of <see cref="IOriginalsFeed"/>. The credential and the reader's parameters are those of
/// <see cref="IdentityProtocol"/>. Each response is the JSON value <c>true</c> or <c>false</c>.
/// </summary>
public static class OriginalsProtocol
{
    /// <summary>The path for <c>POST</c>, with a tenant, a source and a tag.</summary>
    public const string PurgePath = "/feed/v1/original-purges";

    /// <summary>The path for <c>GET</c>, with a tenant.</summary>
    public const string ErasedPath = "/feed/v1/erased";

    public const string Tenant = "tenant";
    public const string Source = "source";
    public const string Tag = "tag";

    public static string BuildPurgeUrl(IdentityReader reader, string tenant, string source, string tag) =>
        PurgePath + IdentityProtocol.BuildQuery(reader) + Pair(Tenant, tenant) + Pair(Source, source) + Pair(Tag, tag);

    public static string BuildErasedUrl(IdentityReader reader, string tenant) =>
        ErasedPath + IdentityProtocol.BuildQuery(reader) + Pair(Tenant, tenant);

    public static byte[] Write(bool value) => (value ? "true"u8 : "false"u8).ToArray();

    /// <summary>Returns true only if a response is exactly <c>true</c>.</summary>
    public static bool Read(ReadOnlySpan<byte> text) => text.SequenceEqual("true"u8);

    private static string Pair(string name, string value) => $"&{name}={Uri.EscapeDataString(value)}";
}
