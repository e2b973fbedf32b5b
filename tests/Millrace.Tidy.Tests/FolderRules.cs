using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Millrace.Tidy.Tests;

/// <summary>Rules for dependencies between the directories of a project.</summary>
internal static class FolderRules
{
    /// <summary>
    /// Finds cycles among the using directives between a project's own namespaces, and between sibling directories
    /// including their subdirectories. Uses of a parent namespace need no directive and are not detected.
    /// </summary>
    /// <param name="files">The .cs files of one project.</param>
    public static IEnumerable<Finding> Cycles(IReadOnlyCollection<TextFile> files)
    {
        var own = files.SelectMany(Namespaces).ToHashSet(StringComparer.Ordinal);
        var uses = files.SelectMany(Uses).Where(use => own.Contains(use.To) && use.From != use.To).ToList();
        return FindCycles(uses).Union(FindCycles([.. uses.Select(ToSiblings)]));
    }

    private static IEnumerable<Finding> FindCycles(List<Use> uses)
    {
        var targets = uses.ToLookup(use => use.From, use => use.To, StringComparer.Ordinal);
        return uses.DistinctBy(use => (use.From, use.To))
            .Where(use => Reaches(use.To, use.From, targets))
            .Select(use => use.File.At(use.Line,
                $"{use.From} uses {use.To}, which creates a cycle. Move the shared code into one of them."));
    }

    // A use of P.B.Y by P.A.X is also a use of P.B by P.A.
    private static Use ToSiblings(Use use)
    {
        var from = use.From.Split('.');
        var to = use.To.Split('.');
        var depth = from.Zip(to).TakeWhile(pair => pair.First == pair.Second).Count() + 1;
        return use with { From = string.Join('.', from.Take(depth)), To = string.Join('.', to.Take(depth)) };
    }

    private static bool Reaches(string from, string to, ILookup<string, string> targets)
    {
        var seen = new HashSet<string>(StringComparer.Ordinal);
        var open = new Stack<string>([from]);
        while (open.TryPop(out var next))
        {
            if (next == to) return true;
            if (!seen.Add(next)) continue;
            foreach (var target in targets[next]) open.Push(target);
        }
        return false;
    }

    private static IEnumerable<string> Namespaces(TextFile file) =>
        file.Syntax.Members.OfType<BaseNamespaceDeclarationSyntax>().Select(declared => declared.Name.ToString());

    private static IEnumerable<Use> Uses(TextFile file) =>
        from declared in Namespaces(file)
        from directive in file.Syntax.DescendantNodes().OfType<UsingDirectiveSyntax>()
        where directive.NamespaceOrType is not null
        from target in Targets(directive)
        select new Use(file, TextFile.FirstLine(directive), declared, target);

    /// <summary>
    /// Returns the imported namespace. For an alias or a static import, also returns the containing namespace.
    /// </summary>
    private static IEnumerable<string> Targets(UsingDirectiveSyntax directive)
    {
        var name = directive.NamespaceOrType.ToString();
        var isType = directive.Alias is not null || directive.StaticKeyword.Text.Length > 0;
        return isType && name.LastIndexOf('.') is > 0 and var dot ? [name, name[..dot]] : [name];
    }

    private sealed record Use(TextFile File, int Line, string From, string To);
}
