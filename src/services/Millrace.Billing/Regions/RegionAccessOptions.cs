using System.ComponentModel.DataAnnotations;
using Millrace.Core.Objects;

namespace Millrace.Billing.Regions;

/// <summary>
/// Settings for access to the regions' usage stores and ledgers. Configuration section: <c>Billing:Access</c>.
/// </summary>
public sealed record RegionAccessOptions : IValidatableObject
{
    public const string Section = "Billing:Access";

    /// <summary>
    /// The regions that need their own credentials or store settings. Other regions are read with the credentials from
    /// the AWS SDK's default chain. Default: none.
    /// </summary>
    public IReadOnlyList<RegionAccess> Regions { get; init; } = [];

    public IEnumerable<ValidationResult> Validate(ValidationContext validationContext)
    {
        foreach (var region in Regions)
        {
            if (region.Name.Length == 0 || Regions.Count(other => other.Name == region.Name) > 1)
                yield return new($"Regions: each entry needs the Name of a different region; found '{region.Name}'.");
            if (!ObjectKey.IsPrefix(region.Prefix))
                yield return new($"Regions: the Prefix '{region.Prefix}' must be path segments that end in a slash.");
            if (region.CredentialsFile is not null && string.IsNullOrEmpty(region.Profile))
                yield return new($"Regions: '{region.Name}' has a CredentialsFile, so it also needs a Profile.");
        }
    }
}

/// <summary>Settings for access to one region's usage store and ledger.</summary>
public sealed record RegionAccess
{
    /// <summary>Name of the region, as shown by <c>millrace regions list</c>. Required.</summary>
    public string Name { get; init; } = "";

    /// <summary>
    /// AWS profile that has the credentials for the region's store and ledger. Default: the AWS SDK's default chain.
    /// </summary>
    public string? Profile { get; init; }

    /// <summary>
    /// Path of the AWS credentials file that contains <see cref="Profile"/>. Default: the shared AWS credentials file.
    /// </summary>
    public string? CredentialsFile { get; init; }

    /// <summary>The value of <c>Storage:S3:Prefix</c> in the region. Default: empty.</summary>
    public string Prefix { get; init; } = "";

    /// <summary>
    /// The value of <c>Storage:S3:AllowRacingCreates</c> in the region. Default: the value in billing's settings.
    /// </summary>
    public bool? AllowRacingCreates { get; init; }
}
