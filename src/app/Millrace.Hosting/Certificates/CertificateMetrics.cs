using System.Diagnostics.Metrics;
using Millrace.Core.Availability;

namespace Millrace.Hosting.Certificates;

/// <summary>
/// Reports when the process's certificates expire. The files are read once, because a process keeps using the
/// certificates that it loaded at startup even if the files have been renewed.
/// </summary>
internal static class CertificateMetrics
{
    /// <summary>
    /// Registers a <see cref="CertificateExpiry"/> for each readable file. An unreadable file either belongs to another
    /// role, or is reported by the component that needs it.
    /// </summary>
    public static void Add(WebApplicationBuilder builder)
    {
        var now = TimeProvider.System.GetUtcNow();
        foreach (var file in CertificateFile.FindAll(builder.Configuration))
        {
            if (file.Read(now).Expiry is { } expiry) builder.Services.AddSingleton(expiry);
        }
    }

    /// <summary>Registers the gauge.</summary>
    public static void Observe(IServiceProvider services)
    {
        var certificates = services.GetServices<CertificateExpiry>().ToList();
        services.GetRequiredService<IMeterFactory>().Create("Millrace.Hosting").CreateObservableGauge(
            "millrace.certificate.remaining", () => certificates.Select(Measure), "s",
            "Time until a certificate that the process read at startup expires, by the setting that names its file.");
    }

    private static Measurement<double> Measure(CertificateExpiry certificate) => new(
        (certificate.ExpiresAt - TimeProvider.System.GetUtcNow()).TotalSeconds,
        new KeyValuePair<string, object?>("setting", certificate.Setting));
}
