using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Millrace.Tidy.Tests;

/// <summary>
/// Rules for tests/suites. A project's second suite selects the tests with its trait, and the first suite selects the
/// others. Every test therefore belongs to exactly one suite if its project is listed once.
/// </summary>
internal static class SuiteRules
{
    /// <summary>Finds test projects that are not listed exactly once, and rows that cannot be run.</summary>
    public static IEnumerable<Finding> Table(TextFile table, IEnumerable<TextFile> projects)
    {
        var unlisted = projects.Select(GetName).Where(IsTestProject).ToHashSet();
        foreach (var (line, project, suites) in ReadRows(table))
        {
            if (!unlisted.Remove(project))
                yield return table.At(line, $"{project} is listed twice, or is not a test project.");
            if (suites.Length is not (1 or 2) || suites.Intersect(Conventions.Suites).Count() != suites.Length)
                yield return table.At(line, $"Name one or two of {string.Join(", ", Conventions.Suites)}.");
        }
        foreach (var project in unlisted) yield return table.At(1, $"Add {project}, or its tests will never run.");
    }

    /// <summary>Finds tests in projects that no suite runs, and traits that no suite selects.</summary>
    public static IEnumerable<Finding> Tests(TextFile file, TextFile table, IEnumerable<TextFile> projects)
    {
        if (ShapeRules.FindProject(file, projects) is not { } project) yield break;
        var suites = ReadRows(table).FirstOrDefault(row => row.Project == GetName(project)).Suites ?? [];
        var allowed = suites.Skip(1).Select(suite => $"Suite={suite}").Append("Length=long").ToList();
        foreach (var attribute in file.Syntax.DescendantNodes().OfType<AttributeSyntax>())
        {
            if ($"{attribute.Name}" is "Fact" or "Theory" && suites.Length == 0 && !IsInContract(attribute))
                yield return file.At(attribute, $"No suite runs this project. Move the test, or edit {table.Path}.");
            if (ReadTrait(attribute) is { } trait && !allowed.Contains(trait))
            {
                yield return file.At(attribute,
                    $"No suite selects {trait}. Use {string.Join(" or ", allowed)}, or edit {table.Path}.");
            }
        }
    }

    // The tests of an abstract class run in the projects of its subclasses.
    private static bool IsInContract(AttributeSyntax attribute) =>
        attribute.FirstAncestorOrSelf<ClassDeclarationSyntax>()!.Modifiers.Any(modifier => modifier.Text == "abstract");

    // One row of a theory has its trait in the form Traits = ["Name", "value"].
    private static string? ReadTrait(AttributeSyntax attribute)
    {
        SyntaxNode? trait = $"{attribute.Name}" == "Trait"
            ? attribute.ArgumentList
            : attribute.ArgumentList?.Arguments.FirstOrDefault(argument => $"{argument.NameEquals?.Name}" == "Traits");
        var words = trait?.DescendantNodes().OfType<LiteralExpressionSyntax>().Select(word => word.Token.ValueText);
        return words is null ? null : string.Join('=', words);
    }

    private static IEnumerable<(int Line, string Project, string[] Suites)> ReadRows(TextFile table) =>
        from line in table.Lines.Index()
        let words = line.Item.Split(' ', StringSplitOptions.RemoveEmptyEntries)
        where words is [[not '#', ..], ..]
        select (line.Index + 1, words[0], words[1..]);

    private static string GetName(TextFile project) => Path.GetFileNameWithoutExtension(project.Name);

    private static bool IsTestProject(string name) => name.EndsWith(".Tests", StringComparison.Ordinal);
}
