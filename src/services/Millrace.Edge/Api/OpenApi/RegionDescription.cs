using Microsoft.AspNetCore.OpenApi;
using Microsoft.OpenApi;
using Millrace.Edge.Http.Problems;
using Millrace.Edge.Http.Regions;
using Millrace.Web.OpenApi;

namespace Millrace.Edge.Api.OpenApi;

/// <summary>
/// Adds the region header to every response in the OpenAPI document, and the redirect to every operation on one job.
/// Must run after all operations have been added.
/// </summary>
internal sealed class RegionDescription : IOpenApiDocumentTransformer
{
    public Task TransformAsync(
        OpenApiDocument document, OpenApiDocumentTransformerContext context, CancellationToken cancellationToken)
    {
        foreach (var (path, item) in document.Paths)
        {
            foreach (var responses in item.Operations!.Values.Select(operation => operation.Responses!))
            {
                if (path.Contains("{id}", StringComparison.Ordinal))
                    responses.WithProblems(document, [ProblemKinds.JobInOtherRegion]);
                foreach (var response in responses.Values.OfType<OpenApiResponse>()) AddHeader(response);
            }
        }
        return Task.CompletedTask;
    }

    private static void AddHeader(OpenApiResponse response)
    {
        response.Headers ??= new Dictionary<string, IOpenApiHeader>();
        response.Headers[RegionHeader.Name] = Schemas.ResponseHeader("The name of the region that responded.");
    }
}
