using System.Net;
using System.Runtime.Versioning;
using System.Text.RegularExpressions;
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
        await using var manage = MillraceProcess.Start(
            ["manage", "--urls", "http://127.0.0.1:0", "--database", admin.Folder["m.db"]]);
        await Wait.UntilAsync(() => manage.HasExited || Token().IsMatch(manage.OutputText), "the token is printed");
        var url = manage.Url;
        var page = string.Join('\n', Documents.Blocks("operate/multiple-regions.md", "sh"));

        var (exitCode, errors) = await admin.RunAsync($$"""
            export MILLRACE_MANAGEMENT={{url}} MILLRACE_TOKEN={{Token().Match(manage.OutputText).Value}}
            send() { :; }; restart() { :; }
            millrace init region --hosts 'region=eu edge=e worker=w webhooks=m queue=q manage=m database=d
              store=http://store-1:8080/millrace ledger=http://ledger-1:8000'
            millrace init region --out early --join {{url}} --hosts 'region=early url=https://early.example.com
              edge=a worker=a queue=a store=http://store-2/millrace'
            cp millrace.deb early/
            if sh early/steps.sh; then exit 9; fi
            cd region
            millrace plans put standard standard.json
            {{page}}
            """);

        Assert.True(exitCode == 0, $"{exitCode}: {errors}");
        Assert.Equal(
            HttpStatusCode.OK, await ReadFeedAsync(url, "eu", admin.Read("region/m/millrace/feed.credential")));
        var removed = admin.Read("us/us-edge-2/millrace/feed.credential");
        Assert.StartsWith("mf_", removed, StringComparison.Ordinal);
        Assert.Equal(HttpStatusCode.Unauthorized, await ReadFeedAsync(url, "us", removed));
        Assert.Equal(
            ["erlang.cookie", "feed.credential", "rabbit.password", "region.secret"],
            Directory.GetFiles(admin.Folder["us/secrets"]).Select(Path.GetFileName).Where(name => name != "store.keys")
                .Order(StringComparer.Ordinal));
        Assert.False(File.Exists(admin.Folder["us/us-worker-1/millrace/feed.credential"]));
        string[] readers = ["region/e/millrace/edge", "region/m/millrace/webhooks", "us/us-edge-1/millrace/webhooks"];
        Assert.All(readers, name => Assert.Equal(
            "feed.credential", Assert.Single(FeedFile().Matches(admin.Read(name + ".conf"))).Groups[1].Value));
        Assert.DoesNotContain("--secret-file /", admin.Read("region/m/millrace/manage.conf"), StringComparison.Ordinal);
    }

    private static async Task<HttpStatusCode> ReadFeedAsync(string url, string region, string credential)
    {
        using var client = new HttpClient();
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
