using System.Diagnostics.Metrics;
using System.Text;
using System.Text.Json;
using Amazon.Runtime;
using Amazon.S3;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using Millrace.Contracts.Usage;
using Millrace.Engines;
using Millrace.Engines.Dynalite;
using Millrace.Engines.Swift;
using Millrace.Ledger;
using Millrace.Ledger.Dynamo;
using Millrace.Testing;

namespace Millrace.Commands.Tests.Bills;

/// <summary>Tests that the billing and usage commands reach the stores in management's region records.</summary>
[Trait("Length", "long")]
public sealed class RegionCommandTests : IDisposable
{
    private static readonly DateTimeOffset Start = new(2026, 11, 24, 0, 0, 0, TimeSpan.Zero);
    private static readonly string[] Day = ["--from", "2026-11-24", "--to", "2026-11-25"];

    private readonly TemporaryDirectory _folder = new();
    private readonly TemporaryDirectory _data = new();

    public void Dispose()
    {
        _folder.Dispose();
        _data.Dispose();
    }

    [Fact]
    public async Task Commands_WithTwoRegions_ReadEachWithItsOwnCredentials()
    {
        await using var swift = await SwiftCluster.StartAsync(_folder.Path, 1, Cancel);
        await using var dynalite = await DynaliteServer.StartAsync(_folder["dynalite"], EngineHost.Loopback);
        await CreateRegionsAsync(swift.Endpoint, dynalite.Endpoint);

        // Region us has no profile at first, and the credentials in the environment are wrong.
        WriteSettings("eu");
        var denied = await RunAsync("bill", "status");
        WriteSettings("eu", "us");
        var status = await RunAsync("bill", "status");
        var shown = await RunAsync(["usage", "show", "--json", .. Day]);
        var table = await RunAsync(["usage", "show", .. Day]);
        var exported = await RunAsync(["usage", "export", "--form", "openmeter", "--even-if-incomplete", .. Day]);
        await dynalite.KillAsync();
        var unknown = await RunAsync(["usage", "show", "--json", .. Day]);
        var lost = await RunAsync("bill", "declare-lost", "--region", "us", "--reason", "fire");

        Assert.Equal(1, denied.Code);
        Assert.Contains("region us: its usage store cannot be read", denied.Errors, StringComparison.Ordinal);
        Assert.Contains("region us: no usage delivered yet", status.Output, StringComparison.Ordinal);
        Assert.Equal((0, 182), (shown.Code, ReadTotal(shown.Output).GetProperty("answers").GetInt32()));
        Assert.Matches(@"total\s+182\s", table.Output);
        Assert.Equal(2, exported.Output.Split('\n', StringSplitOptions.RemoveEmptyEntries).Length);
        Assert.Equal((1, JsonValueKind.Null), (unknown.Code, ReadTotal(unknown.Output).ValueKind));
        Assert.Equal(0, lost.Code);
    }

    private static JsonElement ReadTotal(string output) =>
        JsonSerializer.Deserialize<JsonElement>(output).GetProperty("total");

    private async Task CreateRegionsAsync(Uri store, Uri ledger)
    {
        var credentials = new BasicAWSCredentials(SwiftCluster.AccessKey, SwiftCluster.SecretKey);
        using var s3 = new AmazonS3Client(
            credentials, new AmazonS3Config { ServiceURL = store.AbsoluteUri, ForcePathStyle = true });
        await using var services = new ServiceCollection().AddMetrics().BuildServiceProvider();
        await using var server = MillraceProcess.Serve(_data.Path, "--kernels", "1");
        await server.WaitUntilReadyAsync();
        foreach (var (name, count) in new[] { ("eu", 100), ("us", 82) })
        {
            await s3.PutBucketAsync($"usage-{name}", Cancel);
            using var table = new DynamoLedger(
                Options.Create(new DynamoLedgerOptions { Endpoint = ledger, Table = $"usage-{name}" }),
                new LedgerMetrics(services.GetRequiredService<IMeterFactory>()), TimeProvider.System, 1, credentials);
            await table.PutAsync(Batches.Create($"edge-{name}", 1, [Batches.Sum("a", Start, count)]), Cancel);
            var (code, _, errors) = await MillraceProcess.RunAsync(
            [
                "regions", "create", name, "--url", $"http://127.0.0.1:{count}", "--store", $"{store}usage-{name}",
                "--ledger", $"{ledger}usage-{name}", "--data", _data.Path,
            ]);
            Assert.True(code == 0, errors);
        }
    }

    private void WriteSettings(params string[] regionsWithProfile)
    {
        _folder.Write("credentials", Encoding.UTF8.GetBytes(
            $"[usage]\naws_access_key_id={SwiftCluster.AccessKey}\naws_secret_access_key={SwiftCluster.SecretKey}\n"));
        var settings = new Dictionary<string, string>
        {
            ["Storage:Files:Folder"] = _folder["objects"],
            ["Billing:WorkFolder"] = _folder["work"],
            ["Management:Store:File"] = _data["management/management.db"],
            ["Management:Store:SealFile"] = _data["management/management.seal"],
        };
        foreach (var (index, name) in regionsWithProfile.Index())
        {
            settings[$"Billing:Access:Regions:{index}:Name"] = name;
            settings[$"Billing:Access:Regions:{index}:Profile"] = "usage";
            settings[$"Billing:Access:Regions:{index}:CredentialsFile"] = _folder["credentials"];
            settings[$"Billing:Access:Regions:{index}:AllowRacingCreates"] = "true";
        }
        _folder.Write("bill.json", JsonSerializer.SerializeToUtf8Bytes(settings));
    }

    private async Task<(int Code, string Output, string Errors)> RunAsync(params string[] arguments)
    {
        var (code, output, errors) = await MillraceProcess.RunAsync(
            [.. arguments, "--settings", _folder["bill.json"]], null, ("AWS_ACCESS_KEY_ID", SwiftCluster.AccessKey),
            ("AWS_SECRET_ACCESS_KEY", "wrong"), ("AWS_EC2_METADATA_DISABLED", "true"));
        return (code, Encoding.UTF8.GetString(output), errors);
    }
}
