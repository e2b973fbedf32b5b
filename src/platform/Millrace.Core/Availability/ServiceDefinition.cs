namespace Millrace.Core.Availability;

/// <summary>
/// Describes a service's scope, tenancy and guarantees. Each role publishes its definition at <c>/v1/service</c>.
/// </summary>
/// <param name="Role">The role name, as used on the command line.</param>
/// <param name="Scope">Either <c>global</c> or <c>regional</c>.</param>
/// <param name="Tenancy">The tenants that one instance serves.</param>
public sealed record ServiceDefinition(string Role, string Scope, string Tenancy, ServiceGuarantees Guarantees)
{
    /// <summary>Defines how availability is measured, or null for a service that handles no requests.</summary>
    public AvailabilityMeasure? Measure { get; init; }

    /// <summary>The path of the endpoint that publishes the definition.</summary>
    public const string Path = "/v1/service";

    /// <summary>The definition of the edge (API server).</summary>
    public static ServiceDefinition Edge { get; } = new("edge", "regional", "multi-tenant", new(
        "99.9%; the service is stateless and tolerates the loss of any instance",
        "at most 5 ms at p99, excluding queue and conversion time",
        "throughput is limited by worker capacity; excess requests are rejected within 1 ms",
        "not applicable; the service is stateless",
        "all accepted durable jobs are persisted in the object store and the queue"))
    {
        Measure = new(
            "responses under /v1 (except /v1/service) and responses to authorized image URLs",
            "5xx responses not caused by a source server, and responses interrupted by the server",
            "503 responses caused by overload", 0.999),
    };

    public static ServiceDefinition Worker { get; } = new(
        "worker", "regional", "multi-tenant, one image per kernel", new(
        "tolerates the loss of any kernel or instance at any time",
        "latency equals the conversion time, and each conversion has a deadline",
        "at least 95% of the per-core throughput of in-process libvips",
        "not applicable; the service is stateless", "not applicable; the service is stateless"))
    {
        Measure = new(
            "conversion attempts that produced a result or an error caused by the image",
            "conversion attempts that failed because of a worker or storage fault",
            "queued conversions whose deadline had already passed", null),
    };

    /// <summary>The definition of the webhook sender.</summary>
    public static ServiceDefinition Webhooks { get; } = new(
        "webhooks", "regional", "multi-tenant, with a quota per tenant", new(
        "the service is stateless and tolerates the loss of any instance",
        "15 s timeout per receiver; an unresponsive receiver does not delay others",
        "256 concurrent deliveries per instance", "at-least-once delivery with a stable ID for each message",
        "pending retries are stored in the object store"))
    {
        Measure = new(
            "messages that were delivered, rejected by the receiver or stored for a retry",
            "messages that were requeued because the object store or queue failed", "none", null),
    };

    public static ServiceDefinition Billing { get; } = new("bill", "global", "batch, all tenants", new(
        "can be down for days; the usage backlog is processed after recovery",
        "each hour's usage is finalized after all processes have uploaded their usage records",
        "one day of a region's usage is processed within an hour",
        "deterministic; the same inputs produce byte-identical output",
        "every step is stored as a write-once object"));

    public static ServiceDefinition Management { get; } = new("manage", "global", "multi-tenant", new(
        "an outage does not interrupt image processing", "changes reach every edge within 2 s at p99",
        "designed for infrequent changes to plans, tenants and keys",
        "each change is one transaction, and all changes are totally ordered",
        "the database writes each change to disk before it is acknowledged"))
    {
        Measure = new(
            "responses from the operator, tenant and edge endpoints",
            "5xx responses and responses interrupted by the server",
            "none", null),
    };
}

/// <summary>Human-readable descriptions of a service's guarantees.</summary>
public sealed record ServiceGuarantees(
    string Availability, string Latency, string Throughput, string Consistency, string Durability);

/// <summary>Describes how a service's availability is measured, and its objective.</summary>
/// <param name="Counted">The events that are counted. An event is good unless it is bad or excluded.</param>
/// <param name="Bad">The events that count as failures.</param>
/// <param name="Apart">The events that are excluded from the availability calculation.</param>
/// <param name="Objective">
/// The target fraction of good events, between 0 and 1 exclusive, or null if the service has no SLO.
/// </param>
public sealed record AvailabilityMeasure(string Counted, string Bad, string Apart, double? Objective);
