using System.Reflection;
using System.Reflection.Metadata;
using System.Reflection.Metadata.Ecma335;
using Millrace.Configuration;

namespace Millrace.Hosting.Configuration;

/// <summary>
/// Finds the options records of all roles. An options record is recognized by the constant that names its configuration
/// section.
/// </summary>
internal static class OptionsDiscovery
{
    private const string AssemblyPrefix = "Millrace.";

    // With this index, a process loads an assembly only if it runs that code or has been given one of its settings.
    private static readonly Dictionary<string, string[]> ProjectsByRoot = new(StringComparer.OrdinalIgnoreCase)
    {
        ["Archive"] = ["Billing"],
        ["Billing"] = ["Billing"],
        ["Edge"] = ["Edge"],
        ["Identity"] = ["Identity"],
        ["Ledger"] = ["Ledger"],
        ["Limits"] = ["Imaging"],
        ["Management"] = ["Hosting", "Management"],
        ["Metering"] = ["Metering"],
        ["Outbound"] = ["Outbound"],
        ["Pictures"] = ["Edge", "Hosting", "Storage"],
        ["Proxies"] = ["Hosting"],
        ["Queue"] = ["Queue"],
        ["Service"] = ["Hosting"],
        ["Storage"] = ["Hosting", "Storage"],
        ["Telemetry"] = ["Edge"],
        ["WebConsole"] = ["WebConsole"],
        ["Webhooks"] = ["Core", "Webhooks"],
        ["Worker"] = ["Worker"],
    };

    /// <summary>The names with which the key of a setting can begin. They are not case-sensitive.</summary>
    public static ICollection<string> Roots => ProjectsByRoot.Keys;

    /// <summary>Returns the first segment of a key.</summary>
    public static string GetRoot(string key) => key.Split(':')[0];

    public static bool IsUnder(string key, string root) =>
        GetRoot(key).Equals(root, StringComparison.OrdinalIgnoreCase);

    public static IEnumerable<OptionsSection> FindAll() => Roots.SelectMany(Find);

    /// <summary>Finds the options records whose sections begin with one of <see cref="Roots"/>.</summary>
    public static IEnumerable<OptionsSection> Find(string root) =>
        from project in ProjectsByRoot[root]
        from found in FindInAssembly(Assembly.Load(AssemblyPrefix + project))
        where IsUnder(found.Section, root)
        select found;

    public static IEnumerable<OptionsSection> FindInAssembly(Assembly assembly) =>
        from type in FindCandidates(assembly)
        let section = SettingsRegistration.FindSection(type)
        where section is not null
        select new OptionsSection(section, type);

    // Scans the assembly metadata directly, because Assembly.GetTypes would load the database and storage libraries in
    // every role.
    private static unsafe List<Type> FindCandidates(Assembly assembly)
    {
        if (!assembly.TryGetRawMetadata(out var bytes, out var length))
            throw new InvalidOperationException($"The metadata of {assembly.FullName} is not available.");
        var metadata = new MetadataReader(bytes, length);
        List<Type> types = [];
        foreach (var handle in metadata.FieldDefinitions)
        {
            var field = metadata.GetFieldDefinition(handle);
            if (metadata.StringComparer.Equals(field.Name, SettingsRegistration.SectionField))
                types.Add(assembly.ManifestModule.ResolveType(MetadataTokens.GetToken(field.GetDeclaringType())));
        }
        return types;
    }
}

/// <summary>A configuration section and the options record that describes it.</summary>
internal sealed record OptionsSection(string Section, Type Options);
