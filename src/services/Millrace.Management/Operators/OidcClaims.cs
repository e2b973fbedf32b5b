using System.Text.Json;

namespace Millrace.Management.Operators;

/// <summary>The claims that an issuer has made about a user, in a token or in a UserInfo response.</summary>
internal sealed class OidcClaims(JsonElement claims)
{
    private const int LengthMax = 128;
    private const string GoogleIssuer = "https://accounts.google.com";

    private static readonly string[] GmailDomains = ["gmail.com", "googlemail.com"];

    public string? Subject => GetText("sub");

    /// <summary>Returns the user with the highest role that the claims grant, or null if they grant none.</summary>
    public Operator? ToOperator(OidcOptions options)
    {
        (OperatorRole Role, string Value, OidcMembers Members)[] grants =
        [
            (OperatorRole.Owner, options.Owner, options.Owners),
            (OperatorRole.Operator, options.Operator, options.Operators),
            (OperatorRole.Viewer, options.Viewer, options.Viewers),
        ];
        var (roles, groups) = (GetValues(options.RolesClaim), GetValues(options.GroupsClaim));
        return grants.Where(grant => Subject is not null && (roles.Contains(grant.Value)
                || grant.Members.Groups.Any(groups.Contains)
                || grant.Members.Users.Any(user => IsUser(user, options))))
            .Select(grant => new Operator("oidc:" + Subject, grant.Role) { DisplayName = GetDisplayName() })
            .FirstOrDefault();
    }

    /// <summary>Returns whether a claim has this value, or is a list that contains it.</summary>
    public bool Has(string path, string value) =>
        GetValues(path).Contains(value) || FindClaim(claims, path)?.GetRawText() == value;

    /// <summary>
    /// Returns whether the address is rejected because it belongs to a personal Google account. Google has verified
    /// such an address only once, and its user may have lost it since.
    /// </summary>
    public bool HasUnmanagedGoogleAddress(OidcOptions options)
    {
        var isGoogle = options.Issuer.TrimEnd('/') == GoogleIssuer;
        if (!isGoogle || options.AllowPersonalGoogleAccounts || GetText("hd") is not null) return false;
        var domain = GetText("email")?.Split('@')[^1];
        return domain is not null && !GmailDomains.Contains(domain, StringComparer.OrdinalIgnoreCase);
    }

    private string? GetDisplayName() => GetText("name") ?? GetText("preferred_username") ?? GetText("email");

    // With many issuers, users can enter any address, so only a verified one identifies them.
    private bool IsUser(string user, OidcOptions options)
    {
        if (user == Subject || user == GetText("oid")) return true;
        if (!user.Equals(GetText("email"), StringComparison.OrdinalIgnoreCase)) return false;
        if (HasUnmanagedGoogleAddress(options)) return false;
        return bool.TryParse($"{FindClaim(claims, "email_verified")}", out var isVerified) && isVerified;
    }

    private string? GetText(string name) =>
        GetValues(name) is [{ Length: > 0 and <= LengthMax } text] && !text.Any(char.IsControl) ? text : null;

    private List<string?> GetValues(string path) => FindClaim(claims, path) switch
    {
        { ValueKind: JsonValueKind.String } value => [value.GetString()],
        { ValueKind: JsonValueKind.Array } value => [.. value.EnumerateArray()
            .Where(one => one.ValueKind == JsonValueKind.String).Select(one => one.GetString())],
        _ => [],
    };

    // A claim name can contain dots (Auth0 uses URLs), so try the longest literal name before treating dots as a path.
    private static JsonElement? FindClaim(JsonElement claims, string path)
    {
        if (claims.ValueKind != JsonValueKind.Object) return null;
        if (claims.TryGetProperty(path, out var value)) return value;
        for (var dot = path.LastIndexOf('.'); dot > 0; dot = path.LastIndexOf('.', dot - 1))
        {
            if (claims.TryGetProperty(path[..dot], out var inner) && FindClaim(inner, path[(dot + 1)..]) is { } found)
                return found;
        }
        return null;
    }
}
