using System.ComponentModel.DataAnnotations;

namespace Millrace.Storage.ImageSources.Buckets;

/// <summary>Validates the <c>Endpoint</c> setting of a store.</summary>
internal static class EndpointRule
{
    public static IEnumerable<ValidationResult> Validate(Uri? endpoint) =>
        endpoint is null or { IsAbsoluteUri: true, Scheme: "http" or "https" }
            ? []
            : [new("Endpoint: the URL must have the form https://host:port or http://host:port.")];
}
