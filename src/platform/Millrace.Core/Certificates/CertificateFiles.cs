using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Millrace.Core.Certificates;

/// <summary>
/// Loads the certificate files of all TLS connections. Methods throw <see cref="CryptographicException"/> if a file is
/// invalid, and <see cref="IOException"/> if it cannot be read.
/// </summary>
public static class CertificateFiles
{
    /// <summary>Loads all certificates of a PEM, DER or PKCS #12 file.</summary>
    public static X509Certificate2Collection LoadAll(string path, string? password = null)
    {
        var certificates = new X509Certificate2Collection();
        certificates.ImportFromPemFile(path);
        if (certificates.Count > 0) return certificates;
        return X509Certificate2.GetCertContentType(path) == X509ContentType.Pkcs12
            ? X509CertificateLoader.LoadPkcs12CollectionFromFile(path, password)
            : [X509CertificateLoader.LoadCertificateFromFile(path)];
    }

    /// <summary>Loads a process's own certificate, with the intermediate authorities that follow it.</summary>
    /// <param name="keyPath">The PEM file of the private key, or null if the key is in the same file.</param>
    public static SslStreamCertificateContext LoadChain(string path, string? keyPath) =>
        SslStreamCertificateContext.Create(
            X509Certificate2.CreateFromPemFile(path, keyPath), LoadAll(path), offline: true);

    /// <summary>Loads a bundle of authorities, and returns a policy that trusts all of them and no others.</summary>
    public static X509ChainPolicy LoadAuthorities(string path)
    {
        var policy = new X509ChainPolicy
        {
            TrustMode = X509ChainTrustMode.CustomRootTrust,
            // A private authority publishes no revocation lists.
            RevocationMode = X509RevocationMode.NoCheck,
            // Otherwise, any peer could make this process request the issuer URL in its certificate.
            DisableCertificateDownloads = true,
        };
        policy.CustomTrustStore.AddRange(LoadAll(path));
        return policy;
    }
}
