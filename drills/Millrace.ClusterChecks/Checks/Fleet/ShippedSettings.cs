using System.Text.Json;
using System.Text.Json.Nodes;

namespace Millrace.ClusterChecks.Checks.Fleet;

/// <summary>Adapts a settings file in packaging/etc to this machine by changing only its paths and URLs.</summary>
internal static class ShippedSettings
{
    /// <summary>Returns the settings with all absolute paths moved into a directory and all URLs replaced.</summary>
    /// <param name="endpoints">The local URL for each section that has one, such as <c>S3</c>.</param>
    /// <exception cref="InvalidOperationException">The settings contain a URL that has no replacement.</exception>
    public static JsonNode Localize(string json, string folder, IReadOnlyDictionary<string, Uri> endpoints)
    {
        var settings = JsonNode.Parse(
            json, documentOptions: new JsonDocumentOptions { CommentHandling = JsonCommentHandling.Skip })!;
        foreach (var value in GetStrings(settings).ToList())
        {
            var text = value.GetValue<string>();
            if (text.StartsWith('/')) value.ReplaceWith(folder + text);
            else if (text.Contains("://", StringComparison.Ordinal)) value.ReplaceWith(GetEndpoint(value, endpoints));
        }
        return settings;
    }

    private static string GetEndpoint(JsonNode value, IReadOnlyDictionary<string, Uri> endpoints) =>
        endpoints.TryGetValue(value.Parent!.GetPath().Split('.')[^1], out var endpoint)
            ? endpoint.AbsoluteUri
            : throw new InvalidOperationException($"The fleet check has no local server for {value.GetPath()}.");

    private static IEnumerable<JsonNode> GetStrings(JsonNode? node) => node switch
    {
        JsonObject section => section.SelectMany(setting => GetStrings(setting.Value)),
        JsonArray items => items.SelectMany(GetStrings),
        _ => node?.GetValueKind() == JsonValueKind.String ? [node] : [],
    };
}
