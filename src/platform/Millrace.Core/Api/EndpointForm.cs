using System.ComponentModel;
using Millrace.Core.Identity;

namespace Millrace.Core.Api;

/// <summary>A webhook endpoint in a response.</summary>
public sealed record EndpointForm
{
    [Description("Endpoint name.")]
    public required string Name { get; init; }

    [Description("URL that receives the webhooks.")]
    public required string Url { get; init; }

    [Description("Event types to deliver. An empty list means all job events.")]
    public required IReadOnlyList<string> Types { get; init; }

    [Description("Number of active signing secrets: one, or two after a rotation.")]
    public required int Secrets { get; init; }

    [Description("The new signing secret. Returned only when the endpoint is created or its secret is rotated.")]
    public string? Secret { get; init; }

    public static EndpointForm From(TenantEndpoint endpoint) => From(endpoint, null);

    public static EndpointForm From(TenantEndpoint endpoint, string? secret) => new()
    {
        Name = endpoint.Name,
        Url = endpoint.Url,
        Types = endpoint.Types,
        Secrets = endpoint.Secrets.Count,
        Secret = secret,
    };
}
