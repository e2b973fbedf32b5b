using System.Globalization;
using System.Text.Json;
using Millrace.Core.Availability;
using Millrace.Hosting.Certificates;

namespace Millrace.Doctor;

/// <summary>Checks when the certificates in the settings, and those of running processes, expire.</summary>
internal static class CertificateDiagnostics
{
    private const string Part = "certificate";

    // The threshold of the alert MillraceCertificateExpires.
    private static readonly TimeSpan WarningPeriod = TimeSpan.FromDays(30);

    /// <summary>Checks each certificate file in the settings.</summary>
    public static IEnumerable<Finding> CheckFiles(IConfiguration settings, DateTimeOffset now) =>
        CertificateFile.FindAll(settings).Select(file => file.Read(now) switch
        {
            ({ } expiry, _) => Evaluate(Part, expiry, now),
            (null, var error) => Finding.Warning(Part, $"{file.Setting} cannot be read: {error}"),
        });

    /// <summary>Returns the most urgent problem of the certificates in a process's service document, or null.</summary>
    public static Finding? CheckMember(string part, JsonElement service, DateTimeOffset now)
    {
        if (!service.TryGetProperty("certificates", out var listed)) return null;
        var first = listed.Deserialize<CertificateExpiry[]>(JsonSerializerOptions.Web)?.MinBy(one => one.ExpiresAt);
        if (first is null) return null;
        var finding = Evaluate(part, first, now);
        return finding.Grade == Grade.Well ? null : finding;
    }

    private static Finding Evaluate(string part, CertificateExpiry certificate, DateTimeOffset now)
    {
        const string Advice = "Renew it, and restart the processes that use it";
        var subject = $"a certificate in {certificate.Setting}";
        var date = certificate.ExpiresAt.ToString("u", CultureInfo.InvariantCulture);
        if (certificate.ExpiresAt <= now) return Finding.Error(part, $"{subject} expired at {date}. {Advice}");
        return certificate.ExpiresAt - now < WarningPeriod
            ? Finding.Warning(part, $"{subject} expires at {date}. {Advice}")
            : Finding.Ok(part, $"{certificate.Setting} is valid until {date}");
    }
}
