using System.Security.Claims;
using System.Text.Json;

namespace Millrace.WebConsole.Api;

/// <summary>A signed-in tenant or operator. The encrypted session cookie contains this record.</summary>
/// <param name="Credential">The API key or token, which the API checks on every call.</param>
/// <param name="PublicUrl">The URL of the image API, as management reports it.</param>
internal sealed record ConsoleUser(
    string Credential, DateTimeOffset ExpiresAt, TenantUser? Tenant, OperatorUser? Operator, string? PublicUrl)
{
    private const string ClaimType = "millrace";

    /// <summary>The random ID of the session. A cookie without one is not accepted.</summary>
    public string Session { get; init; } = "";

    public static ConsoleUser? From(ClaimsPrincipal principal) =>
        principal.FindFirstValue(ClaimType) is { } json ? JsonSerializer.Deserialize<ConsoleUser>(json) : null;

    /// <summary>Names an operator for whom management knows no name.</summary>
    public ConsoleUser WithDisplayName(string? name) =>
        Operator is { DisplayName: null } ? this with { Operator = Operator with { DisplayName = name } } : this;

    public ClaimsPrincipal ToPrincipal() =>
        new(new ClaimsIdentity([new Claim(ClaimType, JsonSerializer.Serialize(this))], ClaimType));

    // Prevents the credential from appearing in logs.
    public override string ToString() => Operator?.Name ?? Tenant?.Id ?? "";
}

/// <summary>The tenant and the API key of a session.</summary>
/// <param name="IsSite">Whether the server's own URLs belong to the tenant.</param>
/// <param name="IsFreeSite">Whether the tenant is the site, and its plan has no prices.</param>
public sealed record TenantUser(
    string Id, string Name, string? KeyId, IReadOnlyList<string> Scopes, bool IsSite = false, bool IsFreeSite = false);

/// <summary>The operator of a session.</summary>
public sealed record OperatorUser(string Name, OperatorRole Role, string? DisplayName = null);

/// <summary>The roles of the admin API. Each role includes the permissions of the lower roles.</summary>
public enum OperatorRole
{
    Viewer,
    Operator,
    Owner,
}
