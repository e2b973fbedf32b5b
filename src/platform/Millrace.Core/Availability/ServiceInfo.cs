using System.ComponentModel;
using System.Reflection;

namespace Millrace.Core.Availability;

/// <summary>
/// The response of <see cref="ServiceDefinition.Path"/>. The document is public, so it contains no information about
/// tenants, not even their number.
/// </summary>
public sealed record ServiceInfo(
    [property: Description("The role of this process.")] string Role,
    [property: Description("The build version.")] string Version,
    [property: Description("Either regional or global.")] string Scope,
    [property: Description("Describes which tenants share one instance of the service.")] string Tenancy,
    [property: Description("Descriptions of the service's guarantees.")] ServiceGuarantees Guarantees)
{
    private static readonly string BuildVersion = typeof(ServiceInfo).Assembly
        .GetCustomAttribute<AssemblyInformationalVersionAttribute>()!.InformationalVersion;

    [Description("The measured availability.")]
    public MeasuredAvailability? Availability { get; init; }

    [Description("The state of this server's copy of the tenants and API keys. Included only if it uses API keys.")]
    public IdentityCopyInfo? Identity { get; init; }

    [Description("The formats that all workers support. Included only by a worker, or by an edge with at least one "
        + "connected worker.")]
    public SupportedFormats? Formats { get; init; }

    [Description("Whether the workers use the same object store as the edge: 'same', 'differs', 'unverified' (a "
        + "store's ID is unknown) or 'none' (no worker is connected). Included only by an edge with durable jobs.")]
    public string? WorkerStores { get; init; }

    [Description("The peers that currently reject this process: 'broker', 'edge', 'worker', 'management', 'store' or "
        + "'ledger'. Included only if there are any.")]
    public IReadOnlyList<string>? RejectedBy { get; init; }

    [Description("True if another process of the region has a different number of queue cells. Otherwise omitted.")]
    public bool? CellsDiffer { get; init; }

    [Description("True if billing's last run could not seal an hour that was due. Otherwise omitted.")]
    public bool? SealingBlocked { get; init; }

    [Description("The certificate files that the process read at startup. Omitted if there are none.")]
    public IReadOnlyList<CertificateExpiry>? Certificates { get; init; }

    public static ServiceInfo Create(ServiceDefinition service, ResponseCounters responses) =>
        new(service.Role, BuildVersion, service.Scope, service.Tenancy, service.Guarantees)
        {
            Availability = service.Measure is { } measure
                ? MeasuredAvailability.Create(measure, responses.GetCounter(service).Read())
                : null,
        };
}

public sealed record IdentityCopyInfo(string State, long Revision)
{
    public double? AgeSeconds { get; init; }

    public double? MaxStalenessSeconds { get; init; }
}

public sealed record SupportedFormats(IEnumerable<string> Read, IEnumerable<string> Written);
