namespace Millrace.Core.Webhooks;

/// <summary>
/// Webhook endpoints for deployments that run without API keys and therefore have no management service. Configuration
/// section: <c>Webhooks</c>. Edges and senders must use the same settings.
/// </summary>
public sealed record WebhookSettings
{
    public const string Section = "Webhooks";

    /// <summary>Maximum number of endpoints across all tenants.</summary>
    public const int EndpointsMax = 10_000;

    /// <summary>
    /// Webhook endpoints for edges and senders that run with <c>--open</c>. Maximum: 10,000 entries. Default: none.
    /// </summary>
    public IReadOnlyList<WebhookEndpointSettings> Endpoints { get; init; } = [];
}

/// <summary>The settings of one webhook endpoint.</summary>
public sealed record WebhookEndpointSettings
{
    /// <summary>Tenant that owns the endpoint. Required.</summary>
    public string Tenant { get; init; } = "";

    /// <summary>Endpoint name, unique within the tenant: 1 to 64 characters from <c>a-z 0-9 -</c>. Required.</summary>
    public string Name { get; init; } = "";

    /// <summary>URL that receives the webhook requests. Required.</summary>
    public string Url { get; init; } = "";

    /// <summary>
    /// Signing secrets. Each message is signed with every secret. <c>Secrets</c> and <c>SecretFiles</c> must have one
    /// or two entries in total; prefer <c>SecretFiles</c>. Only senders use the secrets.
    /// </summary>
    public IReadOnlyList<string> Secrets { get; init; } = [];

    /// <summary>Paths of files that each contain one signing secret.</summary>
    public IReadOnlyList<string> SecretFiles { get; init; } = [];

    /// <summary>Event types to send to the endpoint, for example <c>job.failed</c>. Default: all job events.</summary>
    public IReadOnlyList<string> Types { get; init; } = [];

    /// <summary>Returns the tenant and name only, without secrets or their file paths.</summary>
    public override string ToString() => $"{Tenant}/{Name}";
}
