using System.ComponentModel.DataAnnotations;
using Millrace.Storage.ImageSources.Buckets;

namespace Millrace.Storage.ImageSources.AzureBlobs;

/// <summary>
/// Settings for loading source images from Azure Blob Storage. Configuration section: <c>Pictures:Sources:Azure</c>.
/// </summary>
public sealed record AzureSourceOptions : IValidatableObject
{
    public const string Section = "Pictures:Sources:Azure";

    /// <summary>
    /// Containers that <c>abs://CONTAINER/KEY</c> source URLs may use, or <c>*</c> for all containers of the storage
    /// account. At least one is required.
    /// </summary>
    [MinLength(1)] public IReadOnlyList<string> Containers { get; init; } = [];

    /// <summary>
    /// URL of the storage account, as <c>https://ACCOUNT.blob.core.windows.net</c>. Credentials then come from the
    /// Azure SDK's default chain: environment variables, workload identity or managed identity. Set either this or
    /// <see cref="ConnectionString"/>.
    /// </summary>
    public Uri? Endpoint { get; init; }

    /// <summary>
    /// Connection string of the storage account, with an account key or a shared access signature. Set either this or
    /// <see cref="Endpoint"/>.
    /// </summary>
    public string? ConnectionString { get; init; }

    public IEnumerable<ValidationResult> Validate(ValidationContext validationContext) =>
        Containers.Count > 0 && (Endpoint is null) == string.IsNullOrEmpty(ConnectionString)
            ? [new("Endpoint: set either Endpoint or ConnectionString, but not both.")]
            : EndpointRule.Validate(Endpoint);
}
