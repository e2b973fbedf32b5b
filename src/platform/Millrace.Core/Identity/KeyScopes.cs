namespace Millrace.Core.Identity;

/// <summary>The permissions of an API key. The numeric values are stored and are part of the protocol.</summary>
[Flags]
public enum KeyScopes
{
    None = 0,

    /// <summary>The <c>convert</c> scope allows synchronous image conversion.</summary>
    Convert = 1,

    /// <summary>The <c>jobs</c> scope allows jobs, their temporary sources, originals and webhook deliveries.</summary>
    Jobs = 2,

    /// <summary>The <c>usage</c> scope allows reading the tenant's usage.</summary>
    Usage = 4,

    /// <summary>
    /// The <c>account</c> scope allows managing the tenant's keys, webhook endpoints and settings under
    /// <c>/v1/account</c>.
    /// </summary>
    Account = 8,

    /// <summary>Every permission, because <see cref="Jobs"/> includes <see cref="Originals"/>.</summary>
    All = Convert | Jobs | Usage | Account,

    OriginalsRead = 16,
    OriginalsWrite = 32,
    OriginalsDelete = 64,
    Originals = OriginalsRead | OriginalsWrite | OriginalsDelete,

    /// <summary>
    /// The only scope of an export key, which lists and downloads originals until its tenant is erased. It cannot be
    /// requested for another key. An edge that does not know this value grants the key nothing.
    /// </summary>
    Export = 128,
}

/// <summary>The API names of scopes, and the scopes that others include.</summary>
public static class KeyScopeNames
{
    /// <summary>All names, for messages and descriptions.</summary>
    public const string Text = "convert, jobs, usage, account, originals:read, originals:write and originals:delete";

    private static readonly (string Name, KeyScopes Scope)[] Names =
    [
        ("convert", KeyScopes.Convert), ("jobs", KeyScopes.Jobs), ("usage", KeyScopes.Usage),
        ("account", KeyScopes.Account), ("originals:read", KeyScopes.OriginalsRead),
        ("originals:write", KeyScopes.OriginalsWrite), ("originals:delete", KeyScopes.OriginalsDelete),
    ];

    /// <summary>Returns <see cref="KeyScopes.None"/> for an unknown name.</summary>
    public static KeyScopes Parse(string name) => Array.Find(Names, each => each.Name == name).Scope;

    public static IReadOnlyList<string> GetNames(this KeyScopes scopes) => scopes == KeyScopes.Export
        ? ["export"]
        : [.. Names.Where(each => scopes.HasFlag(each.Scope)).Select(each => each.Name)];

    /// <summary>Adds the scopes that the given ones include.</summary>
    public static KeyScopes Expand(this KeyScopes scopes) =>
        scopes.HasFlag(KeyScopes.Jobs) ? scopes | KeyScopes.Originals : scopes;
}
