using System.Xml;
using System.Xml.Linq;

namespace Millrace.Tidy.Tests;

/// <summary>Rules for project files.</summary>
internal static class ProjectRules
{
    /// <summary>Finds project references under src that are not in the table of allowed dependencies.</summary>
    public static IEnumerable<Finding> Dependencies(TextFile project)
    {
        var name = GetProjectName(project.Name);
        if (!Conventions.ProjectDependencies.TryGetValue(name, out var arrows))
            return [project.At(1, $"Add {name} and its allowed references to Conventions.ProjectDependencies.")];
        return
            from reference in References(project)
            from wanted in Projects(reference)
            where !IsAllowed(wanted, reference, arrows)
            select At(project, reference, ReferenceAdvice(name, wanted, arrows));
    }

    /// <summary>
    /// Finds packages in projects that must have none, and pixel-decoding packages outside the kernel.
    /// </summary>
    public static IEnumerable<Finding> Packages(TextFile project)
    {
        var name = GetProjectName(project.Name);
        var any = !Conventions.ProjectDependencies.TryGetValue(name, out var arrows) || arrows.Packages;
        foreach (var package in Items(project, "PackageReference"))
        {
            var wanted = Include(package);
            if (!any)
            {
                yield return At(project, package, $"{name} must not reference packages. Remove {wanted}.");
            }
            else if (wanted.StartsWith(Conventions.PixelPackages, StringComparison.Ordinal)
                && name != Conventions.PixelProject)
            {
                yield return At(project, package, $"Only {Conventions.PixelProject} may reference {wanted}.");
            }
        }
    }

    private static IEnumerable<XElement> References(TextFile project) => Items(project, "ProjectReference");

    private static IEnumerable<XElement> Items(TextFile project, string kind) =>
        XDocument.Parse(project.Text, LoadOptions.SetLineInfo).Descendants(kind)
            .Where(item => item.Attribute("Include") is not null);

    // One reference can list several projects, separated by semicolons.
    private static IEnumerable<string> Projects(XElement reference) =>
        Include(reference).Split(';', StringSplitOptions.RemoveEmptyEntries).Select(GetProjectName);

    private static bool IsAllowed(string wanted, XElement reference, AllowedDependencies arrows) =>
        (IsBuildOnly(reference) ? arrows.BuiltBeside : arrows.References).Contains(wanted);

    private static bool IsBuildOnly(XElement reference)
    {
        const string name = "ReferenceOutputAssembly";
        var seen = (string?)reference.Attribute(name) ?? (string?)reference.Element(name);
        return string.Equals(seen, "false", StringComparison.OrdinalIgnoreCase);
    }

    private static string ReferenceAdvice(string name, string wanted, AllowedDependencies arrows)
    {
        if (arrows.BuiltBeside.Contains(wanted))
            return $"{name} may build {wanted} but must not use its types. Set ReferenceOutputAssembly=\"false\".";
        var allowed = arrows.References.Count == 0 ? "none" : string.Join(", ", arrows.References);
        return $"{name} may not reference {wanted} (allowed: {allowed}). "
            + "Define an interface in Millrace.Core and connect the projects in Millrace.Hosting.";
    }

    private static string Include(XElement item) => ((string?)item.Attribute("Include"))!;

    private static string GetProjectName(string path) => Path.GetFileNameWithoutExtension(path.Replace('\\', '/'));

    private static Finding At(TextFile project, XElement element, string advice) =>
        project.At(((IXmlLineInfo)element).LineNumber, advice);
}
