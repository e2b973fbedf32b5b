namespace Millrace.Init;

/// <summary>
/// Generates the reverse proxy configurations: the samples of a single server, with all edges and with the routes to
/// management.
/// </summary>
internal sealed class ProxyFiles(RegionDescription region, RegionSecrets secrets)
{
    public const string DirectoryName = "proxy";

    private const string RoutesMark = "# In a region, the routes to management follow here.";
    private const string AuthorityName = "management.pem";

    // These match the path as it was sent. A decoded path could differ from the one that management routes.
    private const string ManagementPaths = "^/(console|v1/account)([/?]|$)";
    private const string UsagePath = "^/v1/account/usage/?([?]|$)";

    private Uri First => region.Management[0];

    private bool UsesTls => First.Scheme == Uri.UriSchemeHttps;

    private string Authority => secrets.ManagementAuthority is null
        ? "/etc/ssl/certs/ca-certificates.crt"
        : $"/etc/ssl/millrace/{AuthorityName}";

    /// <summary>Returns the files' contents, keyed by their path in the region's directory.</summary>
    public IEnumerable<KeyValuePair<string, string>> Build()
    {
        yield return Build("nginx.conf", NginxRoutes(), NginxServers());
        yield return Build("haproxy.cfg", HaProxyRoutes(), HaProxyServers());
        yield return Build("Caddyfile", CaddyRoutes(), []);
        if (secrets.ManagementAuthority is { } name)
            yield return new($"{DirectoryName}/{AuthorityName}", secrets.Export(name));
    }

    private KeyValuePair<string, string> Build(string name, IEnumerable<string> routes, IEnumerable<string> servers)
    {
        var lines = Samples.Read(name).Split('\n').SelectMany(line => line switch
        {
            _ when line.Contains("edge-2:", StringComparison.Ordinal) => [],
            _ when line.Contains("edge-1:", StringComparison.Ordinal) =>
                region.Hosts["edge"].Select(edge => line.Replace("edge-1", edge, StringComparison.Ordinal)),
            _ when line.EndsWith(RoutesMark, StringComparison.Ordinal) => routes
                .Prepend("# Management serves the console and the accounts, except for the usage API.")
                .Select(route => line[..^RoutesMark.Length] + route),
            _ => [line],
        });
        return new($"{DirectoryName}/{name}", string.Join('\n', lines.Concat(servers)));
    }

    private string[] NginxRoutes() =>
    [
        "location ~* ^/(console|v1/account(?!/usage/?$))(/|$) {",
        "    # The location matches the decoded path, which can differ from the one that management routes.",
        $"    if ($request_uri !~* \"{ManagementPaths}\") {{",
        "        return 404;",
        "    }",
        $"    proxy_pass {First.Scheme}://millrace-management;",
        .. IfTls(
            "    proxy_ssl_verify on;", $"    proxy_ssl_trusted_certificate {Authority};",
            "    proxy_ssl_server_name on;", $"    proxy_ssl_name {First.Host};"),
        "}",
    ];

    private string[] NginxServers() =>
    [
        "",
        "upstream millrace-management {",
        .. region.Management.Select(url => $"    server {GetAddress(url)} max_fails=1 fail_timeout=5s;"),
        "}",
    ];

    private static string[] HaProxyRoutes() =>
        [$"use_backend management if {{ path -m reg -i '{ManagementPaths}' }} !{{ path -m reg -i '{UsagePath}' }}"];

    private string[] HaProxyServers() =>
    [
        "",
        "backend management",
        "    option httpchk GET /health/ready?scope=local",
        "    option redispatch 1",
        "    # The console's WebSocket stays open.",
        "    timeout tunnel 1h",
        .. region.Management.Select(url => string.Join(' ', [
            $"    server {url.Host}-{url.Port} {GetAddress(url)} check inter 1s fall 2 rise 1",
            .. IfTls($"ssl verify required ca-file {Authority} verifyhost {url.Host}"),
            .. IfTls($"sni str({url.Host}) check-sni {url.Host}"),
        ])),
    ];

    private string[] CaddyRoutes() =>
    [
        "@management {",
        $"\tvars_regexp {{http.request.uri}} (?i){ManagementPaths}",
        $"\tnot vars_regexp {{http.request.uri}} (?i){UsagePath}",
        "}",
        "reverse_proxy @management {",
        .. region.Management.Select(url => $"\tto {GetAddress(url)}"),
        "\theader_up Host {http.request.hostport}",
        "\theader_up -X-Forwarded-Prefix",
        "\tlb_try_duration 2s",
        .. IfTls(
            "\ttransport http {", $"\t\ttls_trusted_ca_certs {Authority}", $"\t\ttls_server_name {First.Host}",
            "\t\tversions 1.1", "\t}"),
        "}",
    ];

    private string[] IfTls(params string[] lines) => UsesTls ? lines : [];

    private static string GetAddress(Uri url) => url.GetComponents(UriComponents.HostAndPort, UriFormat.UriEscaped);
}
