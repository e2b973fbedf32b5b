using Microsoft.AspNetCore.OpenApi;
using Microsoft.OpenApi;

namespace Millrace.Edge.Api.OpenApi;

/// <summary>
/// Combines the 304 and redirect responses of each download into one 3XX response. If those status codes are listed
/// individually, Kiota generates a method that discards the file. Must run after all responses have been added.
/// </summary>
internal sealed class DownloadDescription : IOpenApiDocumentTransformer
{
    public Task TransformAsync(
        OpenApiDocument document, OpenApiDocumentTransformerContext context, CancellationToken cancellationToken)
    {
        var all = document.Paths.Values.SelectMany(item => item.Operations!.Values).Select(each => each.Responses!);
        foreach (var responses in all.Where(IsDownload))
        {
            var others = responses.Where(response => response.Key.StartsWith('3')).ToList();
            if (others.Count == 0) continue;
            foreach (var (status, _) in others) responses.Remove(status);
            responses["3XX"] = new OpenApiResponse
            {
                Description = string.Join("\n\n", others.Select(each => $"{each.Key}:\n{each.Value.Description}")),
                Headers = others[0].Value.Headers,
            };
        }
        return Task.CompletedTask;
    }

    private static bool IsDownload(OpenApiResponses responses) => responses.TryGetValue("200", out var success)
        && success.Content is { Count: > 0 } content && !content.ContainsKey("application/json");
}
