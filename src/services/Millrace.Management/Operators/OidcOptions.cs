using System.ComponentModel.DataAnnotations;
using Microsoft.Extensions.Options;

namespace Millrace.Management.Operators;

/// <summary>
/// Settings for authenticating operators with OpenID Connect. Any issuer that signs tokens with asymmetric keys is
/// supported. Configuration section: <c>Management:Oidc</c>.
/// </summary>
public sealed record OidcOptions : IValidatableObject
{
    public const string Section = "Management:Oidc";

    /// <summary>
    /// Issuer URL, for example <c>https://login.example.org/realms/ops</c>. The discovery document is read from
    /// <c>/.well-known/openid-configuration</c> under this URL. Must use HTTPS, except on a loopback address. Default:
    /// empty (OIDC is disabled).
    /// </summary>
    public string Issuer { get; init; } = "";

    /// <summary>
    /// Expected value of the <c>aud</c> claim. For tokens without that claim, such as Amazon Cognito access tokens,
    /// <c>client_id</c> is checked instead. ID tokens for <c>WebConsole:OidcClientId</c> are also accepted. Required if
    /// an issuer is set and that client ID is not.
    /// </summary>
    public string Audience { get; init; } = "";

    /// <summary>
    /// Name of the claim that contains the roles, as a string or an array of strings. The name can be a URL. Use a
    /// dot-separated path for a nested claim. Default: <c>roles</c>.
    /// </summary>
    [Required]
    public string RolesClaim { get; init; } = "roles";

    /// <summary>Claim value that grants the viewer role. Default: <c>millrace-viewer</c>.</summary>
    [Required]
    public string Viewer { get; init; } = "millrace-viewer";

    /// <summary>Claim value that grants the operator role. Default: <c>millrace-operator</c>.</summary>
    [Required]
    public string Operator { get; init; } = "millrace-operator";

    /// <summary>Claim value that grants the owner role. Default: <c>millrace-owner</c>.</summary>
    [Required]
    public string Owner { get; init; } = "millrace-owner";

    /// <summary>Name or path of the claim that contains the user's groups. Default: <c>groups</c>.</summary>
    [Required]
    public string GroupsClaim { get; init; } = "groups";

    /// <summary>
    /// Claims that every user must have, as <c>NAME=VALUE</c>, for example <c>hd=example.org</c> for Google Workspace.
    /// Entries with the same name are alternatives. Default: none.
    /// </summary>
    public IReadOnlyList<string> RequiredClaims { get; init; } = [];

    /// <summary>
    /// Whether a personal Google account is identified by an address outside gmail.com. Such an account keeps a company
    /// address after its owner has left, so by default the token must have the <c>hd</c> claim. Default: false.
    /// </summary>
    public bool AllowPersonalGoogleAccounts { get; init; }

    /// <summary>Users and groups that have the viewer role without a role claim.</summary>
    public OidcMembers Viewers { get; init; } = new();

    /// <summary>Users and groups that have the operator role without a role claim.</summary>
    public OidcMembers Operators { get; init; } = new();

    /// <summary>Users and groups that have the owner role without a role claim.</summary>
    public OidcMembers Owners { get; init; } = new();

    /// <summary>
    /// Maximum allowed difference between the issuer's clock and the local clock. Range: 0 to 5 min. Default: 30 s.
    /// </summary>
    [Range(typeof(TimeSpan), "00:00:00", "00:05:00")]
    public TimeSpan ClockSkew { get; init; } = TimeSpan.FromSeconds(30);

    public IEnumerable<ValidationResult> Validate(ValidationContext validationContext) =>
        RequiredClaims.Where(entry => !IsClaim(entry)).Select(entry => new ValidationResult(
            $"RequiredClaims has '{entry}'. Write NAME=VALUE without spaces around '=', such as hd=example.org."));

    private static bool IsClaim(string? entry) => entry?.Split('=', 2) is [[.., not ' '], [not ' ', ..]];
}

/// <summary>The users and groups that have a role.</summary>
public sealed record OidcMembers
{
    /// <summary>
    /// Users that have this role, each by a verified email address or by the value of the <c>sub</c> or <c>oid</c>
    /// claim. Default: none.
    /// </summary>
    public IReadOnlyList<string> Users { get; init; } = [];

    /// <summary>Groups that have this role, as they appear in the groups claim. Default: none.</summary>
    public IReadOnlyList<string> Groups { get; init; } = [];
}

/// <summary>The web console's client at the issuer. Its ID is the audience of its ID tokens, or empty.</summary>
public sealed record OidcConsoleClient(string Id);

/// <summary>Validates the issuer URL and the audience at startup.</summary>
internal sealed class OidcIssuerValidator(OidcConsoleClient? console = null) : IValidateOptions<OidcOptions>
{
    public ValidateOptionsResult Validate(string? name, OidcOptions options)
    {
        if (options.Issuer.Length == 0) return ValidateOptionsResult.Success;
        if (options.Audience.Length == 0 && string.IsNullOrEmpty(console?.Id))
        {
            return ValidateOptionsResult.Fail(
                "Management:Oidc: Audience is required. Without it, tokens for other applications would be accepted.");
        }
        return IsSecure(options.Issuer)
            ? ValidateOptionsResult.Success
            : ValidateOptionsResult.Fail(
                $"Management:Oidc: Issuer '{options.Issuer}' must be an HTTPS URL or a loopback HTTP URL.");
    }

    private static bool IsSecure(string address) => Uri.TryCreate(address, UriKind.Absolute, out var url)
        && (url.Scheme == Uri.UriSchemeHttps || (url.Scheme == Uri.UriSchemeHttp && url.IsLoopback));
}
