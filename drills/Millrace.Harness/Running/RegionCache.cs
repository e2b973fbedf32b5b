using System.Text.Json;
using System.Text.Json.Nodes;

namespace Millrace.Harness.Running;

/// <summary>Builds an edge's image cache settings from the packaged <c>edge.json</c>.</summary>
internal static class RegionCache
{
    private const string Prefix = "Pictures__Cache__";

    /// <summary>Returns the environment variables for one edge.</summary>
    public static Dictionary<string, string> GetEnvironment(RegionOptions options, string edge)
    {
        var shipped = JsonNode.Parse(
            File.ReadAllText(Path.Combine(options.Root, "packaging/etc/edge.json")),
            documentOptions: new() { CommentHandling = JsonCommentHandling.Skip })!["Pictures"]!["Cache"]!;
        var variables = shipped.AsObject().ToDictionary(pair => Prefix + pair.Key, pair => pair.Value!.ToString());
        variables[Prefix + "Folder"] = Path.Combine(options.UsageFolder, edge, "pictures");
        if (!options.HasStore) variables.Remove(Prefix + "SharedKeep");
        if (!options.HasSmallEdgeDisks) return variables;
        // The cache shares the disk with the usage journal, and is limited to a small part of it.
        (variables[Prefix + "BytesMax"], variables[Prefix + "FreeBytesMin"]) = ("33554432", "16777216");
        return variables;
    }
}
