using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Millrace.Core.Availability;
using Millrace.Core.Certificates;

namespace Millrace.Hosting.Certificates;

/// <summary>A file of TLS certificates that a setting names.</summary>
/// <param name="IsAuthority">Whether the file lists trusted authorities, of which one is enough.</param>
/// <param name="Password">The password of a PKCS #12 file.</param>
internal sealed record CertificateFile(string Setting, string Path, bool IsAuthority, string? Password)
{
    private static readonly string[] AuthoritySettings =
        ["Edge:Internal:ClientAuthority", "Worker:Edges:AuthorityPath", "Queue:Rabbit:CaFile", "Identity:Feed:CaFile"];

    private static readonly string[] OwnSettings =
        ["Edge:Internal:Certificate", "Worker:Edges:CertificatePath", "Queue:Rabbit:ClientCertificateFile"];

    /// <summary>Returns the certificate files in the settings.</summary>
    public static IEnumerable<CertificateFile> FindAll(IConfiguration settings)
    {
        var listeners = settings.GetSection("Kestrel:Endpoints").GetChildren()
            .Select(endpoint => endpoint.GetSection("Certificate"))
            .Append(settings.GetSection("Kestrel:Certificates:Default"));
        CertificateFile[] files =
        [
            .. AuthoritySettings.Select(name => Create(name, isAuthority: true, password: null)),
            .. OwnSettings.Select(name => Create(name, isAuthority: false, password: null)),
            .. listeners.Select(section => Create($"{section.Path}:Path", isAuthority: false, section["Password"])),
        ];
        return files.Where(file => file.Path.Length > 0);

        CertificateFile Create(string name, bool isAuthority, string? password) =>
            new(name, settings[name] ?? "", isAuthority, password);
    }

    /// <summary>Reads the earliest expiry. An expired authority counts only if all of them have expired.</summary>
    /// <returns>The expiry, or null and the reason why the file is unreadable.</returns>
    public (CertificateExpiry? Expiry, string Error) Read(DateTimeOffset now)
    {
        try
        {
            var dates = CertificateFiles.LoadAll(Path, Password).Select(GetExpiryAndDispose).ToList();
            if (dates.Count == 0) return (null, "The file contains no certificate.");
            if (IsAuthority && dates.Max() > now) dates.RemoveAll(date => date <= now);
            return (new(Setting, dates.Min()), "");
        }
        catch (Exception exception) when (
            exception is IOException or UnauthorizedAccessException or CryptographicException)
        {
            return (null, exception.Message);
        }
    }

    private static DateTimeOffset GetExpiryAndDispose(X509Certificate2 certificate)
    {
        using (certificate) return certificate.NotAfter.ToUniversalTime();
    }
}
