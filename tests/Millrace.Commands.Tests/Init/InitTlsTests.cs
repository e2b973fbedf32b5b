using System.Runtime.Versioning;
using System.Security.Cryptography.X509Certificates;
using System.Text.RegularExpressions;
using Millrace.Core.Certificates;
using Millrace.Engines;
using Millrace.Testing;

namespace Millrace.Commands.Tests.Init;

/// <summary>Verifies the certificates of a generated region, and that processes and commands use them.</summary>
[SupportedOSPlatform("linux")]
public sealed partial class InitTlsTests : IDisposable
{
    private const string Host = "host.localhost";
    private const string Init = $"millrace init region --hosts 'edge={Host} worker={Host} queue=q.example.org "
        + $"manage={Host} database=10.0.0.5 store=none'";

    private readonly AdminMachine _admin = new();

    public void Dispose() => _admin.Dispose();

    [Theory]
    [InlineData("", false)]
    [InlineData("--plain-store", false)]
    [InlineData("--plain", true)]
    public async Task Init_LeavesConnectionsUnencryptedOnlyWithPlain(string option, bool isPlain)
    {
        await _admin.ExpectAsync($"{Init} {option}");

        var options = await _admin.ExpectAsync($"cat region/{Host}/millrace/*.conf");
        string[] encrypted = ["amqps://", "--advertise https://", "--management https://", "SslMode=VerifyFull"];
        Assert.All(encrypted, text => Assert.Equal(!isPlain, options.Contains(text, StringComparison.Ordinal)));
        Assert.Equal(!isPlain, File.Exists(_admin.Folder["region/q.example.org/rabbitmq/nodes-tls.config"]));
        Assert.Equal(!isPlain, File.Exists(_admin.Folder["region/10.0.0.5/postgres/host.pem"]));
    }

    [Theory]
    [InlineData("store=http://s3/bucket", "", 2)]
    [InlineData("store=http://s3/bucket", "--plain-store", 0)]
    [InlineData("store=https://s3/bucket ledger=http://ledger", "", 2)]
    [InlineData("store=https://s3/bucket join=http://m:9300", "--plain-store", 2)]
    [InlineData("store=http://s3/bucket join=http://m:9300", "--plain", 0)]
    public async Task Init_WithAnHttpUrl_NeedsTheOptionThatAllowsIt(string entries, string option, int expected)
    {
        var rest = entries.Contains("join", StringComparison.Ordinal)
            ? "region=us url=https://us"
            : "manage=m database=d";

        var (exitCode, errors) = await _admin.RunAsync(
            $"millrace init region --hosts 'edge=e worker=w queue=q {rest} {entries}' {option}");

        Assert.True(exitCode == expected, errors);
        Assert.Equal(expected != 0, errors.Contains("--plain", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Renew_IssuesCertificatesThatHostsWithTheOldOnesTrust()
    {
        await _admin.ExpectAsync($"{Init}; cp -r region old; millrace init region --renew");

        const string Queue = "q.example.org/rabbitmq/";
        using var renewed = Load($"region/{Queue}host.pem");
        Assert.NotEqual(_admin.Read($"old/{Queue}host.pem"), _admin.Read($"region/{Queue}host.pem"));
        Assert.NotEqual(_admin.Read($"old/{Queue}authority.pem"), _admin.Read($"region/{Queue}authority.pem"));
        Assert.True(IsTrusted($"region/{Queue}host.pem", $"old/{Queue}authority.pem"));
        Assert.True(IsTrusted($"old/{Queue}host.pem", $"region/{Queue}authority.pem"));
        Assert.InRange((renewed.NotAfter - renewed.NotBefore).TotalDays, 3650, 3655);
        Assert.True(renewed.MatchesHostname("q") && renewed.MatchesHostname("q.example.org"));
    }

    [Fact]
    public async Task NewAuthority_IsTrustedEverywhereBeforeItSigns()
    {
        await _admin.ExpectAsync($"""
            {Init}; cp -r region first
            mv region/secrets/authority.pem region/secrets/previous-authority.pem
            millrace init region; cp -r region second
            millrace init region --renew; cp -r region third
            rm region/secrets/previous-authority.pem; millrace init region
            """);

        const string Files = $"{Host}/millrace/";
        Assert.True(IsTrusted($"second/{Files}host.pem", $"first/{Files}authority.pem"));
        Assert.True(IsTrusted($"region/{Files}host.pem", $"second/{Files}authority.pem"));
        Assert.True(IsTrusted($"second/{Files}host.pem", $"third/{Files}authority.pem"));
        Assert.False(IsTrusted($"first/{Files}host.pem", $"region/{Files}authority.pem"));
    }

    [Fact]
    public async Task Commands_ReachManagementAndAnEdge_OnlyWithTheRegionsVariables()
    {
        await _admin.ExpectAsync($"{Init}; sed -i \"s|/etc/|$PWD/region/{Host}/|\" region/{Host}/millrace/*.json");
        var port = FreePort.TakeRange(2);
        var (management, inside) = ($"https://{Host}:{port}", $"https://{Host}:{port + 1}");
        var (files, secrets) = (_admin.Folder[$"region/{Host}/millrace/"], _admin.Folder["region/secrets/"]);
        await using var manage = MillraceProcess.Start(
        [
            "manage", "--urls", $"https://127.0.0.1:{port}", "--settings", files + "manage.json",
            "--database", _admin.Folder["m.db"], "--secret-file", files + "feed.secret",
        ]);
        await Wait.UntilAsync(() => manage.HasExited || Token().IsMatch(manage.OutputText), "the token is printed");
        await using var edge = MillraceProcess.Start(
            [
                "edge", "--urls", "http://127.0.0.1:0", "--internal-urls", $"https://127.0.0.1:{port + 1}",
                "--settings", files + "edge.json", "--brokers", $"amqps://127.0.0.1:{FreePort.TakeRange(1)}",
                "--management", management, "--identity", _admin.Folder["identity"],
                "--secret-file", files + "region.secret", "--feed-secret-file", files + "feed.secret",
            ],
            ("Pictures__Cache__Folder", _admin.Folder["cache"]));
        using var client = await edge.ConnectAsync();
        await Wait.UntilAsync(
            async () => Regex.IsMatch(await client.GetStringAsync("/v1/service", Cancel), "\"fresh\""),
            "the edge has read the feed");
        string[] commands =
        [
            $"MILLRACE_TOKEN={Token().Match(manage.OutputText).Value} millrace plans list --management {management}",
            $"millrace doctor --management {management} --feed-secret-file {secrets}feed.secret >&2",
            $"millrace pictures purge open --edge {inside} --secret-file {secrets}region.secret",
            $"millrace quarantine list --edge {inside} --secret-file {secrets}region.secret",
        ];

        foreach (var command in commands)
        {
            var (exitCode, errors) = await _admin.RunAsync(command);
            Assert.True(exitCode != 0 && errors.Contains("region.env", StringComparison.Ordinal), errors);
            await _admin.ExpectAsync($"cd region; . ./region.env; {command}");
        }
        var anonymous = await _admin.RunAsync($"cd region; . ./region.env; unset MILLRACE_CERT_FILE; {commands[^1]}");
        Assert.Contains("MILLRACE_CERT_FILE", anonymous.Errors, StringComparison.Ordinal);
    }

    private X509Certificate2 Load(string name) => X509Certificate2.CreateFromPemFile(_admin.Folder[name]);

    private bool IsTrusted(string name, string authority)
    {
        using var certificate = Load(name);
        var authorities = CertificateFiles.LoadAuthorities(_admin.Folder[authority]);
        return PeerCertificates.FindError(certificate, null, authorities) is null;
    }

    [GeneratedRegex(@"mo_[\w-]{43}")]
    private static partial Regex Token();
}
