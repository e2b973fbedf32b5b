namespace Millrace.Init;

internal enum SettingKind
{
    /// <summary>A command-line option in <c>ROLE.conf</c>, such as <c>--urls</c>.</summary>
    Option,

    /// <summary>An environment variable in <c>ROLE.conf</c>.</summary>
    Variable,

    /// <summary>A setting in <c>ROLE.json</c>, such as <c>Storage:S3:Bucket</c>.</summary>
    Json,
}

/// <summary>One value in the files of a role.</summary>
/// <param name="Value">The value as it is written in its file, or null to remove the setting.</param>
internal sealed record RoleSetting(SettingKind Kind, string Name, string? Value)
{
    /// <summary>Returns the settings that remain if each one replaces the earlier ones of its name.</summary>
    public static IReadOnlyList<RoleSetting> Merge(IEnumerable<RoleSetting> settings)
    {
        var merged = new List<RoleSetting>();
        foreach (var setting in settings)
        {
            merged.RemoveAll(setting.Replaces);
            if (setting.Value is not null) merged.Add(setting);
        }
        return merged;
    }

    /// <summary>Returns whether both have the same name, or one is a section that contains the other.</summary>
    public bool Replaces(RoleSetting other)
    {
        var comparison = Kind == SettingKind.Json ? StringComparison.OrdinalIgnoreCase : StringComparison.Ordinal;
        var (own, others) = (Name + ":", other.Name + ":");
        return Kind == other.Kind && (own.StartsWith(others, comparison) || others.StartsWith(own, comparison));
    }
}
