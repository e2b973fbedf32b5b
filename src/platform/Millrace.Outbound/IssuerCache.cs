using System.Collections.Concurrent;
using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Millrace.Outbound;

/// <summary>
/// Completes the certificate chains of servers that omit an intermediate certificate. .NET's own download is disabled,
/// because it blocks a thread and connects to any address that the certificate names. Thread-safe.
/// </summary>
internal sealed class IssuerCache(TimeProvider time)
{
    /// <summary>The number of certificates that may be missing from one chain.</summary>
    public const int MissingMax = 3;

    public const int FileBytesMax = 32 * 1024;

    private const int FilesMax = 256;
    private const string ServerAuthentication = "1.3.6.1.5.5.7.3.1";
    private static readonly TimeSpan Lifetime = TimeSpan.FromHours(1);

    private readonly ConcurrentDictionary<string, (X509Certificate2Collection Issuers, long At)> _files = [];

    public static X509ChainPolicy CreatePolicy() => new()
    {
        DisableCertificateDownloads = true,
        RevocationMode = X509RevocationMode.NoCheck,
        ApplicationPolicy = { new Oid(ServerAuthentication) },
    };

    /// <summary>Returns whether a server is trusted. A cached certificate is only a link, never a root.</summary>
    /// <exception cref="MissingIssuerException">The caller must download an issuer and connect again.</exception>
    public bool Validate(X509Chain? presented, SslPolicyErrors errors)
    {
        if (errors != SslPolicyErrors.RemoteCertificateChainErrors || presented is null)
            return errors == SslPolicyErrors.None;
        using var chain = new X509Chain { ChainPolicy = presented.ChainPolicy.Clone() };
        var url = FindIssuerUrl(presented);
        for (var added = 0; url is not null && added < MissingMax; added++)
        {
            if (!_files.TryGetValue(url, out var file) || time.GetElapsedTime(file.At) > Lifetime)
                throw new MissingIssuerException(url);
            chain.ChainPolicy.ExtraStore.AddRange(file.Issuers);
            if (chain.Build(presented.ChainElements[0].Certificate)) return true;
            url = FindIssuerUrl(chain);
        }
        return false;
    }

    /// <summary>Stores the certificate or PKCS #7 bundle that was downloaded from an issuer URL.</summary>
    /// <exception cref="CryptographicException">The file is neither.</exception>
    public void Add(string url, byte[] file)
    {
        X509Certificate2Collection issuers = [];
#pragma warning disable SYSLIB0057 // The replacement cannot read PKCS #7, and the content type is checked first.
        if (file.Length > 0 && X509Certificate2.GetCertContentType(file) == X509ContentType.Pkcs7) issuers.Import(file);
#pragma warning restore SYSLIB0057
        else issuers.Add(X509CertificateLoader.LoadCertificate(file));
        if (_files.Count >= FilesMax) _files.Clear();
        _files[url] = (issuers, time.GetTimestamp());
    }

    private static string? FindIssuerUrl(X509Chain chain) =>
        chain.ChainStatus.Any(status => status.Status.HasFlag(X509ChainStatusFlags.PartialChain))
            ? chain.ChainElements[^1].Certificate.Extensions.OfType<X509AuthorityInformationAccessExtension>()
                .SelectMany(access => access.EnumerateCAIssuersUris())
                .FirstOrDefault(url => url.StartsWith("http://", StringComparison.OrdinalIgnoreCase))
            : null;
}

/// <summary>Ends a handshake whose chain lacks the certificate at <see cref="Url"/>.</summary>
internal sealed class MissingIssuerException(string url) : AuthenticationException("The chain is incomplete.")
{
    public string Url { get; } = url;
}
