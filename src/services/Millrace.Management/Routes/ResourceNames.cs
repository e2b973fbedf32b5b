namespace Millrace.Management.Routes;

/// <summary>Supports routes that accept a resource's display name in place of its ID.</summary>
internal static class ResourceNames
{
    /// <summary>The maximum number of IDs that an error lists.</summary>
    public const int ListedMax = 10;

    /// <summary>Decodes the slashes in a route value, which routing leaves encoded.</summary>
    public static string RestoreSlashes(string value) => value.Replace("%2F", "/", StringComparison.OrdinalIgnoreCase);

    /// <summary>Creates the error for a name that several resources have.</summary>
    /// <param name="kind">The kind of resource, in the plural.</param>
    public static ManagementError Ambiguous(string kind, string name, IReadOnlyList<string> ids) => new(
        ManagementErrorCode.Ambiguous,
        $"Several {kind} are named '{name}': {string.Join(", ", ids.Take(ListedMax))}"
        + (ids.Count > ListedMax ? " and others." : "."));
}
