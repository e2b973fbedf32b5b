using Microsoft.AspNetCore.OpenApi;
using Microsoft.OpenApi;
using Millrace.Edge.Conversion;
using Millrace.Edge.Delivery;
using Millrace.Edge.Delivery.Pipeline;
using Millrace.Edge.Delivery.Responses;
using Millrace.Edge.Http.Problems;
using Millrace.Imaging.Formats;
using Millrace.Urls;
using Millrace.Urls.Imgproxy;
using Millrace.Web.OpenApi;
using static Millrace.Web.OpenApi.Schemas;

namespace Millrace.Edge.Api.OpenApi;

/// <summary>
/// Adds imgproxy-style image and info URLs to the OpenAPI document. Must run after <see cref="ApiDescription"/>.
/// </summary>
internal sealed class ImageUrlDescription(ImageUrlRules rules) : IOpenApiDocumentTransformer
{
    private const string Rest = "/{signature}/{options}/{source}";

    private const string Usage = "No API key is required, because the signature authorizes the request. The signature "
        + "covers the exact path, and `options` and `source` can contain slashes, which generated clients encode. "
        + "Get a complete URL from POST /v1/account/urls:sign or a client library, and request it unchanged.";

    private static readonly ProblemKind[] OwnProblems =
    [
        ImageUrlProblems.SignatureInvalid, ImageUrlProblems.SecretInvalid, ImageUrlProblems.HashMismatch,
        Preconditions.Failed,
    ];

    public Task TransformAsync(
        OpenApiDocument document, OpenApiDocumentTransformerContext context, CancellationToken cancellationToken)
    {
        document.AddProblemSchema(OwnProblems);
        foreach (var isTenant in (bool[])[false, true])
        {
            var prefix = rules.PathPrefix + (isTenant ? "/t/{tenant}" : "");
            document.AddOperation(prefix + Rest, HttpMethod.Get, Describe(document, isTenant, isInfo: false));
            document.AddOperation(
                prefix + InfoUrlReader.Prefix + Rest, HttpMethod.Get, Describe(document, isTenant, isInfo: true));
        }
        return Task.CompletedTask;
    }

    private static OpenApiOperation Describe(OpenApiDocument document, bool isTenant, bool isInfo) => new()
    {
        OperationId = $"get{(isTenant ? "Tenant" : "")}Image{(isInfo ? "Info" : "")}",
        Summary = $"Get {(isInfo ? "the metadata of " : "")}{(isTenant ? "a tenant's" : "an")} image by URL",
        Description = (isTenant ? "" : "Serves the server's own URLs, and those on a tenant's host names. ") + Usage,
        Tags = new HashSet<OpenApiTagReference> { new("images by URL", document) },
        Security = [],
        Parameters = [.. DescribeParameters(isTenant, isInfo ? InfoOptions.All : UrlOptionCatalogue.All)],
        Responses = new OpenApiResponses { ["200"] = isInfo ? DescribeInfo() : DescribeImage() }.WithProblems(
            document,
            [.. OwnProblems, ProblemKinds.NotFound, .. ProblemKinds.WithStatus(403, 422, 429, 502, 503, 504)]),
    };

    private static IEnumerable<OpenApiParameter> DescribeParameters(bool isTenant, IEnumerable<UrlOption> options)
    {
        if (isTenant) yield return InPath("tenant", "The tenant ID.");
        yield return InPath("signature", "The HMAC-SHA256 of the salt and the rest of the path, in URL-safe Base64. "
            + "If unsigned URLs are allowed, use `unsafe`.");
        yield return InPath("options", "Options in the form NAME:ARGUMENTS, separated by slashes.\n\n"
            + string.Join('\n', options.Where(option => option.IsSupported).Select(Describe)));
        yield return InPath("source", "The source URL in URL-safe Base64, or `plain/` followed by the percent-encoded "
            + "source URL.");
    }

    private static string Describe(UrlOption option) =>
        $"- `{string.Join("`, `", option.ShortNames.Prepend(option.Name))}`: {option.Description} "
        + $"Use {option.Arguments}.";

    private static OpenApiResponse DescribeInfo() =>
        Json("The requested image metadata.", new OpenApiSchema { Type = JsonSchemaType.Object });

    private static OpenApiResponse DescribeImage() => new()
    {
        Description = "The converted image. Conditional requests and byte ranges are supported.",
        Headers = new Dictionary<string, IOpenApiHeader>
        {
            ["ETag"] = ResponseHeader("The value for If-None-Match in a later request."),
            ["Cache-Control"] = ResponseHeader("The time for which browsers and CDNs can cache the image."),
            ["Vary"] = ResponseHeader("Contains 'Accept' if the output format depends on the Accept header."),
            [CachingHeaders.StatusHeader] = ResponseHeader("Whether the result came from the server's cache."),
            [ConvertEndpoint.DamagedHeader] = ResponseHeader("Set to true if the source image was damaged."),
        },
        Content = ImageFormats.OutputFormats.ToDictionary(
            format => format.MediaType(), IOpenApiMediaType (_) => new OpenApiMediaType { Schema = Binary() }),
    };
}
