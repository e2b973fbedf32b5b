using System.Text;
using System.Text.Json.Nodes;
using Millrace.Testing;

namespace Millrace.Commands.Tests.Usage;

/// <summary>Tests the usage report, invoice preview and billing status of <c>millrace serve</c>.</summary>
public sealed class ServedReportsTests
{
    private const string Settings =
        """{"Metering": {"BatchInterval": "00:00:00.200"}, "Billing": {"Seller": "Mill"}}""";

    private const string Plan = """
        { "currency": "EUR", // 1 EUR for each image
          "charges": [ { "unit": "standard-results", "tiers": [ { "priceMicros": 1e6 }, ] } ],
          "limits": { "requestsPerSecond": 100, "burst": 200.0, "inFlight": 5, "jobsOpen": 5, "bytesMax": 1e8,
            "pixelsMax": 1e8, "lanes": ["interactive", "bulk"], "retentionSeconds": 60, "storedBytesMax": 5e9 } }
        """;

    [Fact]
    public async Task Reports_AfterAnUploadAndAConversion_CountBoth()
    {
        using var data = new TemporaryDirectory();
        data.Write("millrace.json", Encoding.UTF8.GetBytes(Settings));
        data.Write("plan.json", Encoding.UTF8.GetBytes(Plan));
        await using var server = MillraceProcess.Serve(data.Path, "--kernels", "1");
        using var client = await server.ConnectWithKeyAsync();
        var put = await MillraceProcess.RunAsync(["plans", "put", "standard", data["plan.json"], "--data", data.Path]);
        Assert.True(put.ExitCode == 0, put.Errors);
        var image = TestFiles.Photo(TestFiles.Photos[0]);
        using var body = new ByteArrayContent(image);
        (await client.PutAsync("/v1/originals/a.jpg", body, Cancel)).EnsureSuccessStatusCode().Dispose();
        (await client.PostAsync("/v1/images:convert?width=20", body, Cancel)).EnsureSuccessStatusCode().Dispose();

        JsonNode report = null!;
        await Wait.UntilAsync(
            async () => (long)(report = await GetAsync(client, "/v1/account/usage-report"))["total"]!["results"]! == 1,
            "the report includes the conversion");

        var storage = report["storage"]!;
        Assert.Equal((image.Length, 5_000_000_000), ((int)storage["bytes"]!, (long)storage["bytesMax"]!));
        var invoice = (await GetAsync(client, "/v1/account/invoices/preview"))["invoices"]![0]!;
        Assert.Equal(
            ("1.00", "Mill", "first"),
            ((string?)invoice["total"], (string?)invoice["issuer"], (string?)invoice["tenantName"]));
        Assert.Empty((await GetAsync(client, "/v1/account/invoices"))["items"]!.AsArray());
        client.DefaultRequestHeaders.Authorization =
            new("Bearer", (await File.ReadAllLinesAsync(data["operator.secret"], Cancel))[0]);
        var management = (await File.ReadAllTextAsync(data["management.url"], Cancel)).Trim();
        Assert.False((bool)(await GetAsync(client, management + "/admin/v1/billing"))["nextMonth"]!["ready"]!);
    }

    private static async Task<JsonNode> GetAsync(HttpClient client, string url) =>
        (await client.GetFromJsonAsync<JsonNode>(url, Cancel))!;
}
