using System.ComponentModel;

namespace Millrace.Core.Availability;

/// <summary>The time at which a configured certificate file stops being valid.</summary>
public sealed record CertificateExpiry(
    [property: Description("The setting that names the certificate file.")] string Setting,
    [property: Description("The earliest expiration time of the file's certificates.")] DateTimeOffset ExpiresAt);
