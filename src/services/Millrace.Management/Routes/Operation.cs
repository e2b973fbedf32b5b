using System.Text.Json.Serialization.Metadata;

namespace Millrace.Management.Routes;

/// <summary>
/// The definition of an API operation, which drives routing, request validation and the OpenAPI document.
/// </summary>
/// <param name="Name">The unique OpenAPI operation ID.</param>
/// <param name="Summary">A short summary for the OpenAPI document.</param>
internal sealed record Operation(string Name, string Summary)
{
    /// <summary>An optional longer description.</summary>
    public string Description { get; init; } = "";

    /// <summary>The type of the response body, or null if there is no body.</summary>
    public JsonTypeInfo? ResponseType { get; init; }

    /// <summary>The media types in which the response is available besides JSON.</summary>
    public IReadOnlyList<string> OtherMediaTypes { get; init; } = [];

    /// <summary>The status code on success.</summary>
    public int Status { get; init; } = 200;

    /// <summary>Whether the operation is paginated with the <c>after</c> and <c>limit</c> parameters.</summary>
    public bool IsList { get; init; }

    /// <summary>The default page size.</summary>
    public int LimitDefault { get; init; } = ApiRequest.LimitDefault;

    /// <summary>Whether the operation requires an If-Match header.</summary>
    public bool RequiresIfMatch { get; init; }

    /// <summary>Additional query parameters and their descriptions.</summary>
    public IReadOnlyDictionary<string, string> Query { get; init; } = new Dictionary<string, string>();

    /// <summary>The names of all accepted query parameters.</summary>
    public IReadOnlyList<string> QueryNames => IsList ? ["after", "limit", .. Query.Keys] : [.. Query.Keys];

    /// <summary>The errors specific to this operation, in addition to those common to all operations.</summary>
    public IReadOnlyList<ProblemKind> Problems { get; init; } = [];
}

/// <summary>Endpoint metadata from which the OpenAPI document is generated.</summary>
/// <param name="Verb">The HTTP method.</param>
/// <param name="Body">The type of the request body, or null if there is no body.</param>
internal sealed record MappedOperation(string Verb, Operation Operation, JsonTypeInfo? Body);
