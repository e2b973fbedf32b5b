using Millrace.Core.Identity;

namespace Millrace.Management.Regions;

/// <summary>Validates the settings of a region.</summary>
internal static class RegionRules
{
    private const int UrlLengthMax = 256;
    private const int ResourceLengthMin = 3;
    private const int ResourceLengthMax = 255;

    /// <summary>Returns an error message, or null if the settings are valid.</summary>
    public static string? Check(RegionSettings settings) =>
        CheckUrl("public URL", settings.PublicUrl)
        ?? CheckUrl("endpoint of the usage store", settings.Store.Endpoint)
        ?? CheckResource("bucket", settings.Store.Bucket)
        ?? CheckSigningRegion(settings.Store.SigningRegion)
        ?? (settings.Ledger is { } ledger ? Check(ledger) : null);

    private static string? Check(RegionLedger ledger) =>
        CheckUrl("endpoint of the usage ledger", ledger.Endpoint)
        ?? CheckResource("table", ledger.Table)
        ?? CheckSigningRegion(ledger.SigningRegion);

    private static string? CheckUrl(string what, Uri? url) =>
        url is null or
        {
            IsAbsoluteUri: true, Scheme: "http" or "https", UserInfo: "", Query: "", Fragment: "",
            AbsoluteUri.Length: <= UrlLengthMax,
        }
            ? null
            : $"The {what} must be an http or https URL of at most {UrlLengthMax} characters, without a user name, a "
                + "password, a query or a fragment.";

    private static string? CheckResource(string what, string name) =>
        name.Length is >= ResourceLengthMin and <= ResourceLengthMax
        && name.All(letter => char.IsAsciiLetterOrDigit(letter) || letter is '-' or '_' or '.')
            ? null
            : $"The {what} name must be {ResourceLengthMin} to {ResourceLengthMax} letters, digits, hyphens, "
                + "underscores or periods.";

    private static string? CheckSigningRegion(string? name) => name is null || IdentityNames.IsValid(name)
        ? null
        : "A signing region must be 1 to 64 characters from a-z, 0-9 and '-', for example eu-west-1.";
}
