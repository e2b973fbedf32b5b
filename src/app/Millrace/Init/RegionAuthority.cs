using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Millrace.Core.Certificates;

namespace Millrace.Init;

/// <summary>The certificate authority of a region, which issues certificates to the hosts and the commands.</summary>
internal sealed class RegionAuthority(RegionDescription region, RegionSecrets secrets, TimeProvider time)
{
    /// <summary>The file name of the certificate that commands present to an edge's internal listener.</summary>
    public const string AdminName = "admin.pem";

    private const string KeyName = "authority.key";
    private const int Years = 10;
    private const int CommonNameLengthMax = 64;
    private const int SerialBytes = 16;

    private static readonly Oid Server = new("1.3.6.1.5.5.7.3.1");
    private static readonly Oid Client = new("1.3.6.1.5.5.7.3.2");

    /// <summary>Returns the name of the file that has a host's certificate and key.</summary>
    public static string GetFileName(string host) => $"host-{host}.pem";

    /// <summary>Issues the certificates that are missing, expired, untrusted or for other names.</summary>
    /// <param name="renews">Whether to issue all certificates again, including the root.</param>
    /// <exception cref="InvalidDataException">A file is damaged.</exception>
    public void Update(bool renews)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using var root = IsNew() ? CreateAuthority(key) : LoadAuthority(key, renews);
        var files = region.GetHosts(RegionDescription.Roles).Select(host => (GetFileName(host), GetNames(host)));
        foreach (var (file, names) in files.Append((AdminName, [])))
        {
            if (renews || !IsUsable(file, names)) secrets.Write(file, Issue(root, key, names));
        }
    }

    // Running hosts would not trust an authority that silently replaced a lost one.
    private bool IsNew()
    {
        if (secrets.Has(HostSettings.AuthorityName)) return false;
        return !secrets.Has(AdminName) || secrets.Has(RegionSecrets.PreviousAuthorityName);
    }

    private X509Certificate2 CreateAuthority(ECDsa key)
    {
        secrets.Write(KeyName, key.ExportPkcs8PrivateKeyPem());
        return IssueRoot(new($"CN=Millrace {region.Name} {RandomNumberGenerator.GetHexString(8)}"), key);
    }

    // A renewed root keeps its key and name, so hosts with old and new certificates trust each other.
    private X509Certificate2 LoadAuthority(ECDsa key, bool renews)
    {
        var (certificate, privateKey) = (secrets.Read(HostSettings.AuthorityName), secrets.Read(KeyName));
        try
        {
            key.ImportFromPem(privateKey);
            var root = X509Certificate2.CreateFromPem(certificate, privateKey);
            if (!renews) return root;
            using (root) return IssueRoot(root.SubjectName, key);
        }
        catch (Exception exception) when (exception is CryptographicException or ArgumentException)
        {
            throw new InvalidDataException(
                $"'{secrets.GetPath(KeyName)}' is not the ECDSA key of {HostSettings.AuthorityName} beside it. Restore "
                + "both files, or replace the authority as docs/operate/security.md describes.", exception);
        }
    }

    private X509Certificate2 IssueRoot(X500DistinguishedName name, ECDsa key)
    {
        var request = CreateRequest(name, key, X509KeyUsageFlags.KeyCertSign);
        request.CertificateExtensions.Add(X509BasicConstraintsExtension.CreateForCertificateAuthority(0));
        var root = Sign(request, name, key);
        secrets.Write(HostSettings.AuthorityName, root.ExportCertificatePem());
        return root;
    }

    private string[] GetNames(string host)
    {
        List<string> names = [host];
        // RabbitMQ's nodes verify the first label of the name.
        if (region.Hosts["queue"].Contains(host)) names.Add(host.Split('.')[0]);
        // nginx and Caddy verify one name for all servers of a group.
        if (region.Hosts["manage"].Contains(host)) names.AddRange(region.Hosts["manage"]);
        return [.. names.Distinct()];
    }

    private bool IsUsable(string file, string[] names)
    {
        if (!secrets.Has(file)) return false;
        var trusted = CertificateFiles.LoadAuthorities(secrets.GetPath(HostSettings.AuthorityName));
        try
        {
            trusted.CustomTrustStore.ImportFromPem(secrets.Export(HostSettings.AuthorityName));
            using var certificate = X509Certificate2.CreateFromPemFile(secrets.GetPath(file));
            var error = PeerCertificates.FindError(certificate, null, trusted);
            return error is null && names.All(name => certificate.MatchesHostname(name, allowCommonName: false));
        }
        catch (Exception exception) when (exception is CryptographicException or ArgumentException)
        {
            throw new InvalidDataException(
                $"'{secrets.GetPath(file)}' is damaged. Delete it to get a new certificate.", exception);
        }
    }

    /// <param name="names">The host's names, or none for the certificate of the commands.</param>
    private string Issue(X509Certificate2 root, ECDsa rootKey, string[] names)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var subject = string.Concat(names.FirstOrDefault("Millrace administrator").Take(CommonNameLengthMax));
        var request = CreateRequest(new($"CN={subject}"), key, X509KeyUsageFlags.DigitalSignature);
        var extensions = request.CertificateExtensions;
        extensions.Add(X509BasicConstraintsExtension.CreateForEndEntity());
        extensions.Add(X509AuthorityKeyIdentifierExtension.CreateFromCertificate(root, true, false));
        extensions.Add(new X509EnhancedKeyUsageExtension(names.Length > 0 ? [Server, Client] : [Client], false));
        if (names.Length > 0) extensions.Add(ListNames(names));
        using var certificate = Sign(request, root.SubjectName, rootKey);
        return $"{certificate.ExportCertificatePem()}\n{key.ExportPkcs8PrivateKeyPem()}";
    }

    // An IP address is listed as a DNS name too, because HAProxy and nginx compare only those.
    private static X509Extension ListNames(string[] names)
    {
        var builder = new SubjectAlternativeNameBuilder();
        foreach (var name in names)
        {
            builder.AddDnsName(name);
            if (IPAddress.TryParse(name, out var address)) builder.AddIpAddress(address);
        }
        return builder.Build();
    }

    private static CertificateRequest CreateRequest(X500DistinguishedName name, ECDsa key, X509KeyUsageFlags usage)
    {
        var request = new CertificateRequest(name, key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(new X509KeyUsageExtension(usage, critical: true));
        request.CertificateExtensions.Add(new X509SubjectKeyIdentifierExtension(request.PublicKey, critical: false));
        return request;
    }

    // A certificate is valid from yesterday, because a host's clock can be behind.
    private X509Certificate2 Sign(CertificateRequest request, X500DistinguishedName issuer, ECDsa key)
    {
        var now = time.GetUtcNow();
        return request.Create(
            issuer, X509SignatureGenerator.CreateForECDsa(key), now.AddDays(-1), now.AddYears(Years),
            RandomNumberGenerator.GetBytes(SerialBytes));
    }
}
