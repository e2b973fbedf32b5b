using Microsoft.AspNetCore.OpenApi;
using Microsoft.OpenApi;
using Millrace.Edge.Conversion;
using Millrace.Urls.Imgproxy;
using Millrace.Web.OpenApi;

namespace Millrace.Edge.Api.OpenApi;

/// <summary>
/// Adds the image metadata endpoint to the OpenAPI document. Must run after <see cref="ApiDescription"/>.
/// </summary>
internal sealed class InfoDescription : IOpenApiDocumentTransformer
{
    public Task TransformAsync(
        OpenApiDocument document, OpenApiDocumentTransformerContext context, CancellationToken cancellationToken)
    {
        var convert = document.Paths[ConvertEndpoint.Path].Operations![HttpMethod.Post];
        var responses = new OpenApiResponses { ["200"] = DescribeSuccess() };
        foreach (var (status, response) in convert.Responses!)
        {
            if (status != "200") responses[status] = response;
        }
        var item = new OpenApiPathItem();
        item.AddOperation(HttpMethod.Post, new OpenApiOperation
        {
            OperationId = "tellImage",
            Summary = "Get image metadata",
            Description = "Returns the size, format, metadata, colors and checksums of the image in the request body "
                + "as JSON. The response has the same format as the response to an /info/ URL.",
            Tags = new HashSet<OpenApiTagReference>(),
            Parameters = [.. InfoOptions.All.Where(option => option.IsSupported).Select(Describe)],
            RequestBody = convert.RequestBody,
            Responses = responses,
        });
        document.Paths[ConvertEndpoint.InfoPath] = item;
        return Task.CompletedTask;
    }

    private static OpenApiParameter Describe(UrlOption option) =>
        Schemas.Query(option.Name, $"{option.Description} Use {option.Arguments}.");

    private static OpenApiResponse DescribeSuccess() => new()
    {
        Description = "The requested image metadata.",
        Content = new Dictionary<string, OpenApiMediaType>
        {
            [InfoResponse.MediaType] = new OpenApiMediaType
            {
                Schema = new OpenApiSchema { Type = JsonSchemaType.Object },
            },
        },
    };
}
