using System.ComponentModel.DataAnnotations;
using Millrace.Storage.ImageSources.Buckets;

namespace Millrace.Storage.ImageSources.GoogleCloud;

/// <summary>
/// Settings for loading source images from Google Cloud Storage. Configuration section: <c>Pictures:Sources:Google</c>.
/// </summary>
public sealed record GoogleSourceOptions : IValidatableObject
{
    public const string Section = "Pictures:Sources:Google";

    /// <summary>
    /// Buckets that <c>gs://BUCKET/KEY</c> source URLs may use, or <c>*</c> for all buckets that the credentials can
    /// access. At least one is required.
    /// </summary>
    [MinLength(1)] public IReadOnlyList<string> Buckets { get; init; } = [];

    /// <summary>Key of a service account, in JSON. Default: Google's Application Default Credentials.</summary>
    public string? Key { get; init; }

    /// <summary>
    /// URL of the service, as <c>https://host:port</c>. Default: <c>https://storage.googleapis.com</c>.
    /// </summary>
    public Uri? Endpoint { get; init; }

    public IEnumerable<ValidationResult> Validate(ValidationContext validationContext) =>
        EndpointRule.Validate(Endpoint);
}
