using System.Text.RegularExpressions;
using System.Xml.Linq;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Millrace.Tidy.Tests;

/// <summary>
/// Writes the tables of docs/settings.md from the doc comments of options. A table follows each line of the form
/// <c>&lt;!-- ./dev settings: Section Other:Section --&gt;</c>; all other text is left as it is.
/// </summary>
/// <param name="files">The .cs files of the product, the list of sections among them.</param>
internal sealed partial class SettingsReference(IReadOnlyCollection<TextFile> files)
{
    private readonly ILookup<string, RecordDeclarationSyntax> _records = files
        .SelectMany(file => file.Syntax.DescendantNodes().OfType<RecordDeclarationSyntax>())
        .ToLookup(record => record.Identifier.Text);

    private readonly Dictionary<string, string> _typeOfSection = (
        from record in files.SelectMany(file => file.Syntax.DescendantNodes().OfType<RecordDeclarationSyntax>())
        from declared in record.Members.OfType<FieldDeclarationSyntax>()
        from constant in declared.Declaration.Variables
        where constant.Identifier.Text == "Section"
        select (constant.Initializer!.Value.GetFirstToken().ValueText,
            $"{(record.Parent as BaseNamespaceDeclarationSyntax)?.Name}.{record.Identifier.Text}")).ToDictionary();

    /// <exception cref="InvalidDataException">A setting has no summary.</exception>
    public string Rewrite(string document) => MarkedTable().Replace(document, table =>
        table.Groups["marker"].Value + "\n| setting | meaning, range and default |\n|---|---|\n"
        + string.Concat(table.Groups["sections"].Value.Split(' ')
            .SelectMany(section => Rows(section, _typeOfSection[section]))));

    private IEnumerable<string> Rows(string section, string type)
    {
        foreach (var property in Find(type).Members.OfType<PropertyDeclarationSyntax>().Where(IsSetting))
        {
            var key = $"{section}:{property.Identifier.Text}";
            var item = (property.Type as GenericNameSyntax)?.TypeArgumentList.Arguments[0].ToString();
            yield return $"| `{key}{(item is null ? "`" : ":0`, …")} | {Summary(property, key)} |\n";
            if (item is null || !_records.Contains(item)) continue;
            foreach (var row in Rows($"{key}:0", item)) yield return row;
        }
    }

    private RecordDeclarationSyntax Find(string type) => _records[type.Split('.')[^1]].Single(record =>
        $"{(record.Parent as BaseNamespaceDeclarationSyntax)?.Name}.{record.Identifier.Text}"
            .EndsWith(type, StringComparison.Ordinal));

    private static bool IsSetting(PropertyDeclarationSyntax property) =>
        property.Modifiers.Any(SyntaxKind.PublicKeyword) && property.AccessorList?.Accessors.Count == 2;

    private static string Summary(PropertyDeclarationSyntax property, string key)
    {
        var lines = property.GetLeadingTrivia().ToFullString().Split('\n', StringSplitOptions.TrimEntries)
            .Where(line => line.StartsWith("///", StringComparison.Ordinal)).Select(line => line[3..]);
        var summary = XElement.Parse($"<doc>{string.Concat(lines)}</doc>", LoadOptions.PreserveWhitespace)
            .Element("summary") ?? throw new InvalidDataException($"Give the setting {key} a <summary>.");
        return string.Concat(summary.Nodes().Select(Markdown)).Trim().Replace("|", @"\|", StringComparison.Ordinal);
    }

    private static string Markdown(XNode node) =>
        node is XElement code ? $"`{code.Attribute("cref")?.Value ?? code.Value}`" : ((XText)node).Value;

    [GeneratedRegex(@"(?<marker><!-- \./dev settings: (?<sections>.+) -->\n)(\n(\|.*\n)+)?")]
    private static partial Regex MarkedTable();
}
