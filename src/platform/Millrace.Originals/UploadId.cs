using System.Globalization;
using System.Text.RegularExpressions;

namespace Millrace.Originals;

/// <summary>
/// Identifies a resumable upload. IDs sort by expiration, and a listing of them is enough to apply a tenant's limits.
/// </summary>
/// <param name="UrlHash">The hash of the signed URL that created the upload, as 16 hexadecimal digits.</param>
/// <param name="Length">The size of the whole file in bytes.</param>
public sealed partial record UploadId(DateTimeOffset ExpiresAt, string UrlHash, Guid Random, long Length)
{
    /// <summary>The time from the creation of an upload to its expiration.</summary>
    public static readonly TimeSpan Lifetime = TimeSpan.FromHours(12);

    public static UploadId Create(DateTimeOffset now, string urlHash, long length) =>
        new(now + Lifetime, urlHash, Guid.CreateVersion7(now), length);

    /// <summary>Parses the result of <see cref="ToString"/>. Returns null for any other text.</summary>
    public static UploadId? Parse(string text)
    {
        if (!Format().IsMatch(text)) return null;
        var fields = text.Split('.');
        var expiresAt = new DateTimeOffset(long.Parse(fields[0], CultureInfo.InvariantCulture), TimeSpan.Zero);
        return new(expiresAt, fields[1], Guid.Parse(fields[2]), long.Parse(fields[3], CultureInfo.InvariantCulture));
    }

    public override string ToString() =>
        string.Create(CultureInfo.InvariantCulture, $"{ExpiresAt.UtcTicks:D18}.{UrlHash}.{Random:N}.{Length}");

    [GeneratedRegex(@"\A[0-9]{18}\.[0-9a-f]{16}\.[0-9a-f]{32}\.[0-9]{1,18}\z")]
    private static partial Regex Format();
}
