using System.ComponentModel;

namespace Millrace.Management.Tenants;

/// <summary>The request body for creating or updating a webhook endpoint.</summary>
internal sealed record EndpointBody
{
    [Description("URL that receives the webhooks. Must use HTTPS unless the service is configured to allow HTTP.")]
    public required string Url { get; init; }

    [Description("Event types to deliver, for example job.failed. An empty list means all job events.")]
    public IReadOnlyList<string> Types { get; set; } = [];
}
