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

    public static IEnumerable<(string Section, Type Options)> FindAll() =>
        from assembly in FindAssemblies(typeof(OptionsDiscovery).Assembly, [])
        from type in FindCandidates(assembly)
        let section = SettingsRegistration.FindSection(type)
        where section is not null
        select (section, type);

    private static HashSet<Assembly> FindAssemblies(Assembly assembly, HashSet<Assembly> found)
    {
        if (!found.Add(assembly)) return found;
        foreach (var reference in assembly.GetReferencedAssemblies())
        {
            if (reference.Name!.StartsWith(AssemblyPrefix, StringComparison.Ordinal))
                FindAssemblies(Assembly.Load(reference), found);
        }
        return found;
    }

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
