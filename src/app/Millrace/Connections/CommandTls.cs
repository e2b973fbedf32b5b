using System.Security.Cryptography;
using Millrace.Core.Certificates;
using Millrace.Core.Http;
using Millrace.Hosting;

namespace Millrace.Connections;

/// <summary>Lets the commands connect to a region that has its own certificate authority.</summary>
internal static class CommandTls
{
    /// <summary>Names a file of authorities to trust in addition to the system's.</summary>
    public const string AuthorityVariable = "MILLRACE_CA_FILE";

    /// <summary>Names a file with the certificate and key to present to a server that asks for one.</summary>
    public const string CertificateVariable = "MILLRACE_CERT_FILE";

    private const string Advice = "For a region's own certificates, load its region.env, which sets "
        + $"{AuthorityVariable} and {CertificateVariable}.";

    private static readonly string[] AuthoritySettings = ["Identity:Feed:CaFile", "Queue:Rabbit:CaFile"];

    /// <summary>Returns why a request has failed, and what to do if TLS can be the cause.</summary>
    public static string Explain(Exception exception, Uri? server)
    {
        var cause = exception.Describe();
        var isHttps = server?.Scheme == Uri.UriSchemeHttps;
        return exception switch
        {
            HttpRequestException { HttpRequestError: HttpRequestError.SecureConnectionError } =>
                Read(AuthorityVariable) is null ? $"{cause} {Advice}" : cause,
            // This is how a TLS listener responds to plain HTTP, and to a missing client certificate.
            HttpRequestException { InnerException: IOException } when isHttps =>
                $"The server closed the connection. It may need a client certificate. {Advice}",
            HttpRequestException { InnerException: IOException } =>
                "The server closed the connection. If it uses TLS, its URL must start with https://.",
            _ => cause,
        };
    }

    /// <summary>Uses the authorities for management and RabbitMQ, unless the settings name others.</summary>
    public static void AddAuthority(IConfiguration settings)
    {
        if (Read(AuthorityVariable) is not { } path) return;
        foreach (var name in AuthoritySettings) settings[name] ??= path;
    }

    /// <summary>Applies the variables to a handler.</summary>
    /// <exception cref="UsageException">A variable does not name a valid file.</exception>
    public static void Configure(SocketsHttpHandler handler)
    {
        var tls = handler.SslOptions;
        var authorities = Load(AuthorityVariable, CertificateFiles.LoadAuthorities);
        tls.RemoteCertificateValidationCallback = PeerCertificates.CreateAdditionalCheck(authorities);
        tls.ClientCertificateContext = Load(CertificateVariable, path => CertificateFiles.LoadChain(path, null));
    }

    private static T? Load<T>(string variable, Func<string, T> load)
        where T : class
    {
        if (Read(variable) is not { } path) return null;
        try
        {
            return load(path);
        }
        catch (Exception exception) when (
            exception is IOException or UnauthorizedAccessException or CryptographicException)
        {
            throw new UsageException(
                $"{variable}: '{path}' cannot be used. Load region.env in the region's own directory, or unset the "
                + $"variable. {exception.Message}", exception);
        }
    }

    private static string? Read(string variable) =>
        Environment.GetEnvironmentVariable(variable) is { Length: > 0 } path ? path : null;
}
