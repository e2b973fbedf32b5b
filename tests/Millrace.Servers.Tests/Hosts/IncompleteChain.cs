using System.Net;
using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Millrace.Engines;
using Millrace.Testing;

namespace Millrace.Servers.Tests.Hosts;

/// <summary>A certificate authority whose servers omit the intermediate certificate.</summary>
internal sealed class IncompleteChain
{
    public IncompleteChain() => Intermediate = Issue(Root, Authority);

    public X509Certificate2 Root { get; } = Issue(null, Authority);

    public X509Certificate2 Intermediate { get; }

    private static X509Extension Authority => X509BasicConstraintsExtension.CreateForCertificateAuthority();

    /// <summary>Starts an HTTPS origin whose certificate names a server for the download of its issuer.</summary>
    public RawServer StartOrigin(RawServer issuer, string certifiedAddress = "127.0.0.1")
    {
        var names = new SubjectAlternativeNameBuilder();
        names.AddIpAddress(IPAddress.Parse(certifiedAddress));
        var access = new X509AuthorityInformationAccessExtension(null, [$"http://{issuer.Authority}/issuer"]);
        var options = new SslServerAuthenticationOptions
        {
            ServerCertificateContext =
                SslStreamCertificateContext.Create(Issue(Intermediate, names.Build(), access), null, offline: true),
        };
        return new(async stream =>
        {
            await using var tls = new SslStream(stream);
            await tls.AuthenticateAsServerAsync(options);
            await RawServer.RespondAsync(tls, TestFiles.Photo(TestFiles.Photos[0]));
        });
    }

    private static X509Certificate2 Issue(X509Certificate2? issuer, params X509Extension[] extensions)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=" + Path.GetRandomFileName(), key, HashAlgorithmName.SHA256);
        foreach (var extension in extensions) request.CertificateExtensions.Add(extension);
        var (from, until) = (DateTimeOffset.UnixEpoch, DateTimeOffset.UnixEpoch.AddYears(200));
        return issuer is null
            ? request.CreateSelfSigned(from, until)
            : request.Create(issuer, from, until, [1]).CopyWithPrivateKey(key);
    }
}
