using System.ComponentModel;

namespace Millrace.Core.Status;

/// <summary>A quarantined image in a response.</summary>
public sealed record QuarantinedImage(
    [property: Description("The fingerprint with hyphens instead of slashes, for use in URLs.")] string Id,
    [property: Description("The image's SHA-256 hash, followed by digests of the kernel build and possibly the "
        + "transform.")] string Fingerprint,
    [property: Description("Regions that reject the image. Empty if the installation has no region records.")]
    IReadOnlyList<string> Regions,
    [property: Description("Tenant whose request caused the latest crash.")] string Tenant,
    [property: Description("Cause of the latest strike: signal, deadline, memory, protocol, worker, stall or killed.")]
    string Cause,
    [property: Description("Number of crashes.")] int Strikes,
    [property: Description("Time of the latest crash.")] DateTimeOffset LastAt,
    [property: Description("Time at which the latest crash stops counting.")] DateTimeOffset ExpiresAt,
    [property: Description("Whether a release is waiting for the edges to apply it.")] bool Releasing)
{
    /// <summary>Describes a reported image that belongs to no named region and has not been released.</summary>
    public static QuarantinedImage From(QuarantineReport image) => new(
        GetId(image.Fingerprint), image.Fingerprint, [], image.Tenant, image.Cause, image.Strikes, image.LastAt,
        image.ExpiresAt, Releasing: false);

    /// <summary>Returns the ID of a fingerprint. Proxies disagree about encoded slashes in paths.</summary>
    public static string GetId(string fingerprint) => fingerprint.Replace('/', '-');
}
