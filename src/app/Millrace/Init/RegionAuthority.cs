using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Millrace.Core.Certificates;

namespace Millrace.Init;

/// <summary>
/// The certificate authority of a region, which issues a certificate to each host and one to the commands. The file of
/// trusted roots can have several, of which the one that matches the key signs.
/// </summary>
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

    private string RootsPath => secrets.GetPath(HostSettings.AuthorityName);

    /// <summary>Returns the name of the file that has a host's certificate and key.</summary>
    public static string GetFileName(string host) => $"host-{host}.pem";

    /// <summary>Issues the certificates that are missing, expired, untrusted or for other names.</summary>
    /// <param name="renews">Whether to issue all certificates again, including the root.</param>
    /// <exception cref="InvalidDataException">A file is damaged.</exception>
    public void Update(bool renews)
    {
        try
        {
            using var key = LoadKey();
            using var root = UpdateRoot(key, renews);
            var files = region.GetHosts(RegionDescription.Roles).Select(host => (GetFileName(host), GetNames(host)));
            foreach (var (file, names) in files.Append((AdminName, [])))
            {
                if (renews || !IsUsable(file, names)) secrets.Write(file, Issue(root, key, names));
            }
        }
        catch (Exception exception) when (exception is CryptographicException or ArgumentException)
        {
            throw new InvalidDataException(
                $"'{secrets.GetPath(KeyName)}' is not an ECDSA key, or a certificate beside it is damaged. Restore the "
                + $"file, or delete it to get a new key or host certificate. {exception.Message}", exception);
        }
    }

    private ECDsa LoadKey()
    {
        var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        if (secrets.Has(KeyName)) key.ImportFromPem(secrets.Read(KeyName));
        else secrets.Write(KeyName, key.ExportPkcs8PrivateKeyPem());
        return key;
    }

    // A renewed root keeps its key and name, so hosts with old and new certificates trust each other.
    private X509Certificate2 UpdateRoot(ECDsa key, bool renews)
    {
        X509Certificate2Collection roots = [];
        // Running hosts would not trust a root that silently replaced a lost one.
        if (secrets.Has(HostSettings.AuthorityName) || secrets.Has(AdminName))
            roots.ImportFromPem(secrets.Read(HostSettings.AuthorityName));
        var publicKey = key.ExportSubjectPublicKeyInfo();
        var current = roots.FirstOrDefault(one => one.PublicKey.ExportSubjectPublicKeyInfo().SequenceEqual(publicKey));
        if (current is not null && !renews) return current;
        var id = RandomNumberGenerator.GetHexString(8, lowercase: true);
        var name = current?.SubjectName ?? new($"CN=Millrace {region.Name} {id}");
        var request = CreateRequest(name, key, X509KeyUsageFlags.KeyCertSign);
        request.CertificateExtensions.Add(X509BasicConstraintsExtension.CreateForCertificateAuthority(0));
        var root = Sign(request, name, key);
        var trusted = roots.Where(one => !ReferenceEquals(one, current)).Append(root);
        secrets.Write(HostSettings.AuthorityName, string.Join('\n', trusted.Select(one => one.ExportCertificatePem())));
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
        using var certificate = X509Certificate2.CreateFromPemFile(secrets.GetPath(file));
        var error = PeerCertificates.FindError(certificate, null, CertificateFiles.LoadAuthorities(RootsPath));
        return error is null && names.All(name => certificate.MatchesHostname(name, allowCommonName: false));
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
