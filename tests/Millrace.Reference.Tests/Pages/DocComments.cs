using System.Collections.Concurrent;
using System.Reflection;
using System.Text.RegularExpressions;
using System.Xml.Linq;

namespace Millrace.Reference.Tests.Pages;

/// <summary>Reads doc comments from the XML files that the compiler writes next to the assemblies.</summary>
internal static partial class DocComments
{
    private static readonly ConcurrentDictionary<Assembly, ILookup<string, XElement>> Members = new();

    /// <summary>Returns the summary of a property as one line of Markdown.</summary>
    /// <exception cref="InvalidDataException">Neither the property nor a base property has a summary.</exception>
    public static string GetSummary(PropertyInfo property)
    {
        for (var type = property.DeclaringType!; type != typeof(object); type = type.BaseType!)
        {
            var name = $"P:{type.FullName!.Replace('+', '.')}.{property.Name}";
            if (Members.GetOrAdd(type.Assembly, Load)[name].Elements("summary").FirstOrDefault() is { } summary)
                return Whitespace().Replace(string.Concat(summary.Nodes().Select(ToMarkdown)), " ").Trim();
        }
        throw new InvalidDataException($"Add a <summary> to {property.DeclaringType}.{property.Name}.");
    }

    private static ILookup<string, XElement> Load(Assembly assembly) => XDocument
        .Load(Path.ChangeExtension(assembly.Location, ".xml"), LoadOptions.PreserveWhitespace)
        .Descendants("member").ToLookup(member => member.Attribute("name")!.Value);

    private static string ToMarkdown(XNode node) => node is XElement code
        ? $"`{code.Attribute("cref")?.Value.Split('.')[^1] ?? code.Attribute("langword")?.Value ?? code.Value}`"
        : Markdown.Escape(((XText)node).Value);

    [GeneratedRegex(@"\s+")]
    private static partial Regex Whitespace();
}
