namespace Millrace.Management.Operators;

/// <summary>
/// The role of an operator. Each role includes the permissions of the lower roles. The numeric values are stored.
/// </summary>
public enum OperatorRole
{
    /// <summary>The <c>viewer</c> role can read everything except secrets.</summary>
    Viewer = 1,

    /// <summary>
    /// The <c>operator</c> role can create, update, suspend and resume tenants, and manage their resources.
    /// </summary>
    Operator = 2,

    /// <summary>The <c>owner</c> role can change plans and prices, delete tenants, and manage operators.</summary>
    Owner = 3,
}

/// <summary>Converts between roles and their API names.</summary>
internal static class OperatorRoles
{
    public const string Allowed = "viewer, operator or owner";

    public static string Name(this OperatorRole role) => role switch
    {
        OperatorRole.Viewer => "viewer",
        OperatorRole.Operator => "operator",
        OperatorRole.Owner => "owner",
        _ => throw new ArgumentOutOfRangeException(nameof(role), role, "Unknown operator role."),
    };

    public static OperatorRole? Parse(string? name) => name switch
    {
        "viewer" => OperatorRole.Viewer,
        "operator" => OperatorRole.Operator,
        "owner" => OperatorRole.Owner,
        _ => null,
    };
}

/// <summary>An authenticated operator.</summary>
/// <param name="Name">The name in the audit log: <c>token:NAME</c> or <c>oidc:SUBJECT</c>.</param>
internal sealed record Operator(string Name, OperatorRole Role)
{
    /// <summary>The name that an OIDC issuer has for the user, or null.</summary>
    public string? DisplayName { get; init; }

    /// <summary>The text that is stored with a change. Only the issuer could name the user later.</summary>
    public string Actor => DisplayName is null ? Name : $"{Name} ({DisplayName})";

    /// <summary>Splits the result of <see cref="Actor"/>. Any other text is returned without a display name.</summary>
    public static (string Name, string? DisplayName) ParseActor(string actor) =>
        actor.StartsWith("oidc:", StringComparison.Ordinal) && actor.Split(" (", 2) is [var name, [.. var rest, ')']]
            ? (name, rest)
            : (actor, null);
}
