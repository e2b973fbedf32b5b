using System.Xml.Linq;
using static Millrace.Imaging.Formats.Xmp.XmpDocument;

namespace Millrace.Imaging.Info;

/// <summary>Parses XMP metadata into strings, lists and structures. Never throws on malformed input.</summary>
public static class XmpFields
{
    private const int DepthMax = 16;

    /// <summary>
    /// Returns the properties grouped by namespace prefix. Each value is a string, a list or a dictionary. Returns an
    /// empty dictionary if the XML is invalid.
    /// </summary>
    public static IReadOnlyDictionary<string, object> Read(byte[] xml) =>
        ReadDescriptions(xml).Aggregate(new Dictionary<string, object>(), AddDescription);

    private static Dictionary<string, object> AddDescription(Dictionary<string, object> found, XElement description)
    {
        foreach (var (name, value) in ReadProperties(description, depth: 0))
        {
            // The namespace may be declared on the property element itself.
            var prefix = description.GetPrefixOfNamespace(name.Namespace)
                ?? description.Element(name)?.GetPrefixOfNamespace(name.Namespace);
            if (string.IsNullOrEmpty(prefix)) continue;
            if (!found.TryGetValue(prefix, out var known)) found[prefix] = known = new Dictionary<string, object>();
            ((Dictionary<string, object>)known)[name.LocalName] = value;
        }
        return found;
    }

    private static IEnumerable<(XName Name, object Value)> ReadProperties(XElement element, int depth)
    {
        foreach (var attribute in element.Attributes())
        {
            var isMeta = attribute.IsNamespaceDeclaration || attribute.Name.Namespace == Rdf
                || attribute.Name.Namespace == XNamespace.Xml;
            if (!isMeta) yield return (attribute.Name, attribute.Value);
        }
        foreach (var child in element.Elements()) yield return (child.Name, ReadValue(child, depth + 1));
    }

    private static object ReadValue(XElement element, int depth)
    {
        if (depth > DepthMax) return "";
        // The first language alternative is the default.
        if (element.Element(Rdf + "Alt") is { } languages)
            return languages.Elements(Rdf + "li").Select(each => ReadValue(each, depth + 1)).FirstOrDefault("");
        if ((element.Element(Rdf + "Seq") ?? element.Element(Rdf + "Bag")) is { } list)
            return list.Elements(Rdf + "li").Select(each => ReadValue(each, depth + 1)).ToList();
        var structure = element.Element(Rdf + "Description") ?? element;
        var properties = ReadProperties(structure, depth).ToList();
        return properties.Count == 0
            ? element.Value
            : properties.GroupBy(each => each.Name.LocalName)
                .ToDictionary(each => each.Key, each => each.Last().Value);
    }
}
