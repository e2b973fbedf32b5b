using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;

namespace Millrace.Core.Certificates;

/// <summary>Verifies the certificate of a TLS peer, and names it if it is rejected.</summary>
public static class PeerCertificates
{
    /// <summary>Returns why a certificate does not lead to one of the authorities, or null if it does.</summary>
    /// <param name="presented">The chain of the handshake, which has the peer's intermediate authorities.</param>
    public static string? FindError(X509Certificate2 certificate, X509Chain? presented, X509ChainPolicy authorities)
    {
        using var chain = new X509Chain { ChainPolicy = authorities.Clone() };
        chain.ChainPolicy.ExtraStore.AddRange(presented?.ChainPolicy.ExtraStore ?? []);
        return chain.Build(certificate) ? null : Describe(certificate, DescribeStatus(chain));
    }

    /// <summary>Returns a client's check of a server, which throws if it rejects the certificate.</summary>
    /// <param name="authorities">The trusted authorities, or null to use the result of the handshake.</param>
    public static RemoteCertificateValidationCallback CreateServerCheck(X509ChainPolicy? authorities) =>
        (_, certificate, presented, errors) =>
        {
            if (certificate is not X509Certificate2 server) return false;
            var error = FindServerError(server, presented, errors, authorities);
            return error is null ? true : throw new AuthenticationException(error);
        };

    /// <summary>Returns a check like <see cref="CreateServerCheck"/> that also trusts the system's roots.</summary>
    public static RemoteCertificateValidationCallback CreateAdditionalCheck(X509ChainPolicy? authorities)
    {
        var check = CreateServerCheck(authorities);
        return (sender, certificate, presented, errors) =>
            errors == SslPolicyErrors.None || check(sender, certificate, presented, errors);
    }

    private static string? FindServerError(
        X509Certificate2 server, X509Chain? presented, SslPolicyErrors errors, X509ChainPolicy? authorities)
    {
        if (errors.HasFlag(SslPolicyErrors.RemoteCertificateNameMismatch))
            return Describe(server, "it is not valid for this host name");
        if (authorities is not null) return FindError(server, presented, authorities);
        return errors == SslPolicyErrors.None ? null : Describe(server, DescribeStatus(presented));
    }

    private static string DescribeStatus(X509Chain? chain) =>
        string.Join(", ", chain?.ChainStatus.Select(status => status.StatusInformation.Trim()).Distinct() ?? []);

    private static string Describe(X509Certificate2 certificate, string reason) =>
        $"The certificate '{certificate.Subject}', issued by '{certificate.Issuer}', was rejected: {reason}.";
}
