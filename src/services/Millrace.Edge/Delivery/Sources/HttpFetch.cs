namespace Millrace.Edge.Delivery.Sources;

/// <summary>Describes one fetch of an HTTP source.</summary>
/// <param name="Tenant">The tenant whose connection limit applies.</param>
/// <param name="Url">The percent-encoded source URL.</param>
/// <param name="Allows">Checks the source URL and each redirect target.</param>
/// <param name="Timeout">The maximum time until the response headers arrive.</param>
internal sealed record HttpFetch(string Tenant, string Url, Func<Uri, bool> Allows, TimeSpan Timeout)
{
    public required SourceRead Read { get; init; }

    /// <summary>Whether the fetch is for one of the server's own image URLs, not a tenant's URL or job.</summary>
    public bool IsForServer { get; init; }

    /// <inheritdoc cref="SourceRequest.IsTrusted"/>
    public bool IsTrusted { get; init; }
}

/// <summary>The outcome of an <see cref="HttpFetch"/>.</summary>
/// <param name="IsHostHealthy">Whether the host was available, or null if the fetch did not show that.</param>
internal sealed record HttpFetchOutcome(SourceFetchResult Result, bool? IsHostHealthy);
