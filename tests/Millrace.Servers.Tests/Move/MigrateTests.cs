using System.Text.Json.Nodes;
using Millrace.Engines.Minio;
using Millrace.Servers.Tests.Serve;
using Millrace.Testing;

namespace Millrace.Servers.Tests.Move;

/// <summary>Tests that <c>originals migrate</c> changes nothing that a tenant sees or pays for.</summary>
public sealed class MigrateTests(BucketServerTests.Bucket bucket) : IClassFixture<BucketServerTests.Bucket>
{
    [Theory]
    [InlineData("Storage__S3")]
    [InlineData("Storage__Originals__S3")]
    public async Task Migrate_KeepsTheDatesAndTheDailyPeaks(string section)
    {
        using var data = new TemporaryDirectory();
        string key, tenant;
        await using (var first = MillraceProcess.Serve(data.Path, "--kernels", "1"))
        {
            using var client = await first.ConnectWithKeyAsync();
            key = first.ApiKey;
            tenant = (string)(await client.GetFromJsonAsync<JsonNode>("/v1/originals", Cancel))!["tenant"]!;
        }
        var now = TimeProvider.System.GetUtcNow();
        var period = $"from={now.AddDays(-6):yyyy-MM-dd}&to={now.AddDays(1):yyyy-MM-dd}";
        await StoredOriginals.AddAsync(data.Path, tenant, ["a", "b"], TimeSpan.FromDays(5));
        await StoredOriginals.AddAsync(data.Path, tenant, ["c"], TimeSpan.FromDays(3));
        var before = await ReadAsync([]);
        (string, string)[] environment =
        [
            ($"{section}__Endpoint", bucket.Minio.Endpoint.AbsoluteUri), ($"{section}__Bucket", "photos"),
            ($"{section}__Prefix", $"{bucket.TakeNumber()}/"), ("AWS_EC2_METADATA_DISABLED", "true"),
            ("AWS_ACCESS_KEY_ID", MinioServer.AccessKey), ("AWS_SECRET_ACCESS_KEY", MinioServer.SecretKey),
        ];
        if (section != "Storage__S3") environment = [.. environment, ("Storage__Originals__Region", "local")];

        string[] byName = ["originals", "migrate", "--data", data.Path, "--tenant", "Acme"];
        Assert.Equal(2, (await MillraceProcess.RunAsync(byName, null, environment)).ExitCode);
        for (var run = 0; run < 2; run++)
        {
            var migrate =
                await MillraceProcess.RunAsync(["originals", "migrate", "--data", data.Path], null, environment);
            Assert.True(migrate.ExitCode == 0, migrate.Errors);
        }

        Assert.Equal(before, await ReadAsync(environment));

        async Task<string[]> ReadAsync((string, string)[] variables)
        {
            await using var server =
                MillraceProcess.Start(MillraceProcess.ServeArguments(data.Path, "--kernels", "1"), variables);
            using var client = await server.ConnectAsync();
            client.DefaultRequestHeaders.Authorization = new("Bearer", key);
            var page = await client.GetFromJsonAsync<JsonNode>("/v1/originals", Cancel);
            var report = await client.GetFromJsonAsync<JsonNode>($"/v1/account/usage-report?{period}", Cancel);
            return [report!["storage"]!.ToJsonString(), page!["originals"]!.ToJsonString()];
        }
    }
}
