using System.Net;
using System.Runtime.Versioning;
using System.Text.RegularExpressions;
using Millrace.Core.Certificates;
using Millrace.Engines;
using Millrace.Testing;

namespace Millrace.Commands.Tests.Init;

/// <summary>Runs the commands of the page on multiple regions against a real management service.</summary>
[SupportedOSPlatform("linux")]
public sealed partial class MultipleRegionsTests
{
    [Fact]
    public async Task DocumentedCommands_AddAndRemoveARegion()
    {
        using var admin = new AdminMachine();
        await admin.ExpectAsync("""
            millrace init region --plain-store --hosts 'region=eu edge=e worker=w webhooks=m.localhost queue=q
              manage=m.localhost database=d store=http://store-1:8080/millrace ledger=http://ledger-1:8000'
            """);
        var (port, certificate) = (FreePort.TakeRange(1), admin.Folder["region/m.localhost/millrace/host.pem"]);
        await using var manage = MillraceProcess.Start(
            ["manage", "--urls", $"https://127.0.0.1:{port}", "--database", admin.Folder["m.db"]],
            ("Kestrel__Certificates__Default__Path", certificate),
            ("Kestrel__Certificates__Default__KeyPath", certificate));
        await Wait.UntilAsync(() => manage.HasExited || Token().IsMatch(manage.OutputText), "the token is printed");
        var url = $"https://m.localhost:{port}";
        var page = string.Join('\n', Documents.Blocks("operate/multiple-regions.md", "sh"));

        var (exitCode, errors) = await admin.RunAsync($$"""
            export MILLRACE_MANAGEMENT={{url}} MILLRACE_TOKEN={{Token().Match(manage.OutputText).Value}}
            millrace init region --out early --join {{url}} --join-authority region/authorities.pem --hosts '
              region=early url=https://early.example.com edge=a worker=a queue=a store=https://store-2/millrace'
            cp millrace.deb early/
            if sh early/steps.sh; then exit 9; fi
            cd region
            . ./region.env
            millrace plans put standard standard.json
            {{page}}
            """);

        Assert.True(exitCode == 0, $"{exitCode}: {errors}");
        var credential = admin.Read("region/m.localhost/millrace/feed.credential");
        Assert.Equal(HttpStatusCode.OK, await ReadFeedAsync(admin, url, "eu", credential));
        var removed = admin.Read("us/us-edge-2/millrace/feed.credential");
        Assert.StartsWith("mf_", removed, StringComparison.Ordinal);
        Assert.Equal(HttpStatusCode.Unauthorized, await ReadFeedAsync(admin, url, "us", removed));
        Assert.Equal(
            ["erlang.cookie", "feed.credential", "rabbit.password", "region.secret"],
            Directory.GetFiles(admin.Folder["us/secrets"])
                .Where(path => Path.GetExtension(path) is not (".keys" or ".pem" or ".key"))
                .Select(Path.GetFileName).Order(StringComparer.Ordinal));
        Assert.False(File.Exists(admin.Folder["us/us-worker-1/millrace/feed.credential"]));
        Assert.Equal(
            admin.Read("region/authorities.pem"), admin.Read("us/us-edge-2/millrace/management-authority.pem"));
        string[] readers =
            ["region/e/millrace/edge", "region/m.localhost/millrace/webhooks", "us/us-edge-1/millrace/webhooks"];
        Assert.All(readers, name => Assert.Equal(
            "feed.credential", Assert.Single(FeedFile().Matches(admin.Read(name + ".conf"))).Groups[1].Value));
        Assert.DoesNotContain(
            "--secret-file /", admin.Read("region/m.localhost/millrace/manage.conf"), StringComparison.Ordinal);
    }

    private static async Task<HttpStatusCode> ReadFeedAsync(
        AdminMachine admin, string url, string region, string credential)
    {
        using var handler = new SocketsHttpHandler();
        handler.SslOptions.CertificateChainPolicy =
            CertificateFiles.LoadAuthorities(admin.Folder["region/authorities.pem"]);
        using var client = new HttpClient(handler);
        client.DefaultRequestHeaders.Authorization = new("Bearer", credential.Trim());
        using var response = await client.GetAsync(
            $"{url}{Core.Identity.IdentityProtocol.DigestPath}?reader=test&role=edge&region={region}",
            TestContext.Current.CancellationToken);
        return response.StatusCode;
    }

    [GeneratedRegex(@"mo_[\w-]{43}")]
    private static partial Regex Token();

    [GeneratedRegex(@"--feed-secret-file /etc/millrace/([a-z.]+)")]
    private static partial Regex FeedFile();
}
