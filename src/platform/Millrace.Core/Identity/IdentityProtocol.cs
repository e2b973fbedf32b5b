using System.Globalization;

namespace Millrace.Core.Identity;

/// <summary>
/// The HTTP protocol of the identity feed. Every request must send a feed credential or the cluster secret as
/// <c>Authorization: Bearer SECRET</c> (otherwise 401) and the <see cref="Reader"/> and <see cref="Role"/> query
/// parameters (otherwise 400).
/// <list type="bullet">
/// <item><c>GET <see cref="SnapshotPath"/></c> returns <see cref="JsonLinesMediaType"/> with one page per line, split
/// by <see cref="IdentityPages.Split"/>. If the final page does not have <see cref="IdentityPage.IsLast"/> set, the
/// response was truncated.</item>
/// <item><c>GET <see cref="ChangesPath"/>?<see cref="After"/>=N&amp;<see cref="WaitMs"/>=N</c>, with the last
/// <see cref="History"/> received, returns one page. If the page is too large, only its first part is returned.</item>
/// <item><c>GET <see cref="KeysPath"/>{hash}</c> returns three entries, or none for an unknown key.</item>
/// <item><c>GET <see cref="DigestPath"/></c> returns a digest.</item>
/// </list>
/// </summary>
public static class IdentityProtocol
{
    public const string SnapshotPath = "/feed/v1/snapshot";

    public const string ChangesPath = "/feed/v1/changes";

    /// <summary>
    /// The path prefix for key lookups. The hash follows in the format of <see cref="KeyHash.ToString"/>.
    /// </summary>
    public const string KeysPath = "/feed/v1/keys/";

    public const string DigestPath = "/feed/v1/digest";

    /// <summary>The query parameter for <see cref="IdentityReader.Id"/>.</summary>
    public const string Reader = "reader";

    /// <summary>The query parameter for the reader's role: <c>edge</c> or <c>sender</c>.</summary>
    public const string Role = "role";

    /// <summary>
    /// The query parameter that a reader sets to <c>true</c> when shutting down, so that it is no longer counted as
    /// live.
    /// </summary>
    public const string Leaving = "leaving";

    /// <summary>
    /// The query parameter for <see cref="IdentityReader.Region"/>. If the request has the feed credential of another
    /// region, the response is 403.
    /// </summary>
    public const string Region = "region";

    /// <summary>The header of a 403 response that names the region to which the feed credential belongs.</summary>
    public const string CredentialRegionHeader = "Millrace-Credential-Region";

    /// <summary>The header of a 401 response to a feed credential that was valid, and has been retired.</summary>
    public const string CredentialRetiredHeader = "Millrace-Credential-Retired";

    /// <summary>The query parameter for the last revision that the reader has applied.</summary>
    public const string After = "after";

    /// <summary>
    /// The query parameter for the long-poll duration in milliseconds, from 0 to <see cref="WaitMax"/>.
    /// </summary>
    public const string WaitMs = "waitMs";

    /// <summary>
    /// The query parameter for <see cref="FeedPosition.History"/>. Omitted if the reader has no marker.
    /// </summary>
    public const string History = "history";

    /// <summary>The maximum long-poll duration.</summary>
    public static readonly TimeSpan WaitMax = TimeSpan.FromSeconds(30);

    public const string JsonMediaType = "application/json";

    /// <summary>The media type of JSON Lines.</summary>
    public const string JsonLinesMediaType = "application/jsonl";

    /// <summary>Builds the query string that identifies a reader.</summary>
    public static string BuildQuery(IdentityReader reader) =>
        $"?{Reader}={reader.Id}&{Role}={FormatRole(reader.Role)}{(reader.IsLeaving ? $"&{Leaving}=true" : "")}"
        + (reader.Region is null ? "" : $"&{Region}={reader.Region}");

    /// <summary>Builds the path and query string of a request for changes.</summary>
    public static string BuildChangesUrl(IdentityReader reader, FeedPosition after, TimeSpan wait) => string.Create(
        CultureInfo.InvariantCulture,
        $"{ChangesPath}{BuildQuery(reader)}&{After}={after.Revision}&{WaitMs}={(long)wait.TotalMilliseconds}")
        + (after.History is null ? "" : $"&{History}={after.History}");

    /// <summary>Parses the reader parameters. Returns null if either value is missing or invalid.</summary>
    /// <param name="id">1 to 64 characters from <c>a-z 0-9 -</c>.</param>
    /// <param name="role"><c>edge</c> or <c>sender</c>.</param>
    public static IdentityReader? ParseReader(string? id, string? role)
    {
        if (!IdentityNames.IsValid(id)) return null;
        return role switch
        {
            "edge" => new IdentityReader(id!, IdentityRole.Edge),
            "sender" => new IdentityReader(id!, IdentityRole.Sender),
            _ => null,
        };
    }

    /// <summary>Parses the position parameters. Returns null if the revision is missing or invalid.</summary>
    public static FeedPosition? ParsePosition(string? revision, string? history) =>
        long.TryParse(revision, NumberStyles.None, CultureInfo.InvariantCulture, out var after)
            ? new FeedPosition(after, history)
            : null;

    /// <summary>
    /// Parses the long-poll duration. Returns null if the value is invalid or exceeds <see cref="WaitMax"/>.
    /// </summary>
    public static TimeSpan? ParseWait(string? text) =>
        int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var milliseconds)
            && milliseconds <= WaitMax.TotalMilliseconds
                ? TimeSpan.FromMilliseconds(milliseconds)
                : null;

    private static string FormatRole(IdentityRole role) => role switch
    {
        IdentityRole.Edge => "edge",
        IdentityRole.Sender => "sender",
        _ => throw new ArgumentOutOfRangeException(nameof(role), role, "The role is not supported over HTTP."),
    };
}
