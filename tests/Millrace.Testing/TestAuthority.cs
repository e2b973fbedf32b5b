using System.Net;
using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Millrace.Testing;

/// <summary>A temporary root authority whose intermediate authority issues the certificates, as in a company.</summary>
internal sealed class TestAuthority : IDisposable
{
    private readonly TemporaryDirectory _folder = new();
    private readonly DateTimeOffset _now = TimeProvider.System.GetUtcNow();
    private readonly X509Certificate2 _root;
    private readonly X509Certificate2 _intermediate;

    public TestAuthority()
    {
        var name = RandomNumberGenerator.GetHexString(32);
        _root = Create($"root {name}", issuer: null, new X509BasicConstraintsExtension(true, false, 0, true));
        _intermediate = Create($"intermediate {name}", _root, new X509BasicConstraintsExtension(true, false, 0, true));
        File.WriteAllText(RootPath, _root.ExportCertificatePem() + "\n");
    }

    public string RootPath => _folder["root.pem"];

    /// <summary>Returns a file with another root and then this one, as during a rotation.</summary>
    public string WriteBundle(TestAuthority first)
    {
        File.WriteAllText(_folder["bundle.pem"], File.ReadAllText(first.RootPath) + File.ReadAllText(RootPath));
        return _folder["bundle.pem"];
    }

    /// <summary>Returns a file with a certificate for a name and for 127.0.0.1, its issuer and its key.</summary>
    public string WriteChain(string name)
    {
        using var certificate = Issue(name);
        using var key = certificate.GetECDsaPrivateKey()!;
        File.WriteAllLines(
            _folder[name + ".pem"],
            [certificate.ExportCertificatePem(), _intermediate.ExportCertificatePem(), key.ExportPkcs8PrivateKeyPem()]);
        return _folder[name + ".pem"];
    }

    /// <summary>Returns the certificates of a stand-in for a peer.</summary>
    public SslStreamCertificateContext CreateContext(string name) =>
        SslStreamCertificateContext.Create(Issue(name), [_intermediate], offline: true);

    /// <summary>Returns the policy of a stand-in that knows only the root.</summary>
    public X509ChainPolicy CreatePolicy() => new()
    {
        TrustMode = X509ChainTrustMode.CustomRootTrust,
        CustomTrustStore = { _root },
        RevocationMode = X509RevocationMode.NoCheck,
    };

    public void Dispose()
    {
        _root.Dispose();
        _intermediate.Dispose();
        _folder.Dispose();
    }

    private X509Certificate2 Issue(string name)
    {
        var names = new SubjectAlternativeNameBuilder();
        names.AddDnsName(name);
        names.AddIpAddress(IPAddress.Loopback);
        return Create(name, _intermediate, names.Build());
    }

    private X509Certificate2 Create(string name, X509Certificate2? issuer, X509Extension extension)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=" + name, key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(extension);
        var (from, until) = (_now.AddDays(-1), _now.AddYears(1));
        if (issuer is null) return request.CreateSelfSigned(from, until);
        using var issued = request.Create(issuer, from, until, RandomNumberGenerator.GetBytes(8));
        return issued.CopyWithPrivateKey(key);
    }
}
