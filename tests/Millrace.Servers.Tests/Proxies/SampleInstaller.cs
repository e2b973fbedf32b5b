using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Millrace.Testing;

namespace Millrace.Servers.Tests.Proxies;

/// <summary>A directory of <c>millrace init region</c>, and the host and port that stand in for management.</summary>
internal sealed record GeneratedRegion(string Directory, string Management);

/// <summary>Installs a sample in a temporary directory, changing only its addresses and file paths.</summary>
/// <param name="port">The public port.</param>
/// <param name="privatePort">The port on which Varnish accepts purges, and Caddy checks host names.</param>
/// <param name="upstream">The host and port of the service.</param>
internal sealed class SampleInstaller(TemporaryDirectory folder, int port, int privatePort, string upstream)
{
    public const string Host = "images.example.com";
    private const string Guide = "guides/cdn.md";
    private const string NginxCache = "/var/cache/nginx/pictures";
    private const string VarnishPurgeAddress = "127.0.0.1:6091";

    // The default temporary directories of nginx are owned by root.
    private static readonly string[] NginxTemporaryDirectories = ["client_body", "proxy", "fastcgi", "uwsgi", "scgi"];

    /// <summary>The region whose configuration is used instead of the packaged one, if any.</summary>
    public GeneratedRegion? Region { get; init; }

    /// <summary>The host and port of the second edge.</summary>
    public string SecondUpstream { get => field ?? upstream; init; }

    /// <summary>Writes the configuration, and returns the command line that runs the proxy.</summary>
    public string[] Install(ProxySample sample) => sample switch
    {
        ProxySample.PackagedNginx => Nginx(Packaged("nginx.conf", ("listen 443", $"listen 127.0.0.1:{port}")), ""),
        ProxySample.PackagedHaProxy =>
            ["/usr/sbin/haproxy", "-db", "-f", Write(Packaged("haproxy.cfg", ("bind :443", $"bind 127.0.0.1:{port}")))],
        ProxySample.PackagedCaddy => Caddy(),
        ProxySample.CachingNginx => CachingNginx(),
        _ => Varnish(),
    };

    /// <summary>Returns the documented shell command that purges the path in the variable <c>path</c>.</summary>
    public string PurgeCommand(ProxySample sample) => sample is ProxySample.CachingNginx
        ? Replace(Command(NginxCache), (NginxCache, folder["cache"]))
        : Replace(Command("PURGE"), (VarnishPurgeAddress, $"127.0.0.1:{privatePort}"));

    private static string Command(string word) =>
        Documents.Blocks(Guide, "sh").Single(block => block.Contains(word, StringComparison.Ordinal));

    private static string Replace(string text, params (string From, string To)[] replacements)
    {
        foreach (var (from, to) in replacements)
        {
            Assert.Contains(from, text, StringComparison.Ordinal);
            text = text.Replace(from, to, StringComparison.Ordinal);
        }
        return text;
    }

    private string Write(string text, string name = "configuration") =>
        folder.Write(name, Encoding.UTF8.GetBytes(text));

    private string Packaged(string name, params (string From, string To)[] replacements)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var now = TimeProvider.System.GetUtcNow();
        using var certificate = new CertificateRequest($"CN={Host}", key, HashAlgorithmName.SHA256)
            .CreateSelfSigned(now.AddDays(-1), now.AddDays(1));
        Write(certificate.ExportCertificatePem(), "proxy.pem");
        Write(key.ExportPkcs8PrivateKeyPem(), "proxy.key");
        Write($"{certificate.ExportCertificatePem()}\n{key.ExportPkcs8PrivateKeyPem()}\n", "proxy-with-key.pem");
        return Replace(
            ReadPackaged(name),
            [("/etc/ssl/millrace", folder.Path), ("edge-1:8080", upstream), ("edge-2:8080", SecondUpstream),
                .. replacements]);
    }

    private string ReadPackaged(string name)
    {
        if (Region is null) return File.ReadAllText(Path.Combine(TestFiles.Root, "packaging", "proxy", name));
        var files = Path.Combine(Region.Directory, "proxy");
        foreach (var authority in Directory.GetFiles(files, "*.pem"))
            Write(File.ReadAllText(authority), Path.GetFileName(authority));
        return Replace(File.ReadAllText(Path.Combine(files, name)), ("manage-1:9300", Region.Management));
    }

    // As on Debian, another server is the default. nginx reads the request line with the default server's limits.
    private string[] CachingNginx() => Nginx(
        Replace(
            Documents.Blocks(Guide, "nginx").Single(), ("listen 80;", $"listen 127.0.0.1:{port};"),
            ("127.0.0.1:8080", upstream), (NginxCache, folder["cache"])),
        $"server {{ listen 127.0.0.1:{port} default_server; return 421; }}");

    private string[] Nginx(string sample, string otherServers)
    {
        var file = Write($$"""
            daemon off;
            master_process off;
            pid {{folder["pid"]}};
            error_log stderr;
            events { }
            http {
            access_log off;
            {{string.Concat(NginxTemporaryDirectories.Select(kind => $"{kind}_temp_path {folder[kind]};\n"))}}
            {{sample}}
            {{otherServers}}
            }
            """);
        return ["/usr/sbin/nginx", "-p", folder.Path, "-e", "stderr", "-c", file];
    }

    // The global options keep Caddy from opening other ports, and make it use only its internal authority.
    private string[] Caddy()
    {
        var options = $"""
            admin off
            auto_https off
            ocsp_stapling off
            local_certs
            skip_install_trust
            default_bind 127.0.0.1
            https_port {port}
            default_sni {Host}
            on_demand_tls
            """;
        var file = Write(Packaged("Caddyfile", ("on_demand_tls", options), (":8079", $":{privatePort}")));
        return ["/usr/bin/caddy", "run", "--adapter", "caddyfile", "--config", file];
    }

    private string[] Varnish()
    {
        var file = Write(Replace(Documents.Blocks(Guide, "vcl").First(), ("127.0.0.1:8080", upstream)) + "\n");
        var command = Replace(
            Command("varnishd"), ("varnishd", "/usr/sbin/varnishd -F -j none -T none"),
            (VarnishPurgeAddress, $"127.0.0.1:{privatePort}"), ("-a :80", $"-a 127.0.0.1:{port}"),
            ("/etc/varnish/millrace.vcl", file));
        var words = command.Split([' ', '\\', '\n'], StringSplitOptions.RemoveEmptyEntries);
        return [.. words, "-n", folder["varnish"]];
    }
}
