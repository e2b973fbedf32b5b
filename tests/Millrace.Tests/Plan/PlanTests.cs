using System.Text;
using System.Text.Json.Nodes;
using Millrace.Testing;

namespace Millrace.Tests.Plan;

public sealed class PlanTests
{
    // The API servers need 2 cores. With 10 cores at 50% utilization, that is one server plus a spare, and one server
    // saturates at 10 / 0.002 s = 5,000 requests/s. The ledger gets 100 rows/s for jobs, plus 200 rows/s for 1,000
    // tenants on 2 servers every 10 s.
    private const string Small = "--rps 1000 --image-kb 100 --result-kb 25 --jobs-percent 10 --tenants 1000 --cores 10 "
        + "--gbit 10 --busy-percent 50 --edge-ms 2 --worker-ms 2 --kernel-ms 8 --queue-ms 1 --ledger-rows 500 "
        + "--store-puts 900";

    // 10,000 requests/s × 300 KB is 24 Gbit/s, which needs 4 servers at 6 Gbit/s each, plus a spare.
    private const string Large = "--rps 10000 --image-kb 256 --result-kb 44 --jobs-percent 0 --tenants 100000 "
        + "--cores 16 --gbit 10 --busy-percent 60 --edge-ms 1 --worker-ms 1 --kernel-ms 7 --queue-ms 0.5 "
        + "--ledger-rows 40000";

    [Theory]
    [InlineData(Small, "API servers", 2, 5000, "cores", 2.0, "Gbit/s", 1.0)]
    [InlineData(Small, "workers", 3, 2000, "cores", 10.0, "Gbit/s", 0.8)]
    [InlineData(Small, "queue nodes", 3, 20000, "cores", 1.0, "Gbit/s", 0.0)]
    [InlineData(Small, "usage ledger", null, 3000, "rows/s", 300.0)]
    [InlineData(Small, "object store", null, 1800, "puts/s", 500.0)]
    [InlineData(Large, "API servers", 5, 16667, "cores", 10.0, "Gbit/s", 24.0)]
    [InlineData(Large, "workers", 10, 18000, "cores", 80.0, "Gbit/s", 20.48)]
    [InlineData(Large, "queue nodes", 3, 64000, "cores", 5.0, "Gbit/s", 0.0)]
    [InlineData(Large, "usage ledger", null, 40000, "rows/s", 10000.0)]
    [InlineData(Large, "object store", null, null, "puts/s", 0.0)]
    public async Task Plan_WithGivenFigures_MatchesTheManualCalculation(
        string arguments, string part, int? servers, int? fullAt, string unit, double need, string? other = null,
        double otherNeed = 0)
    {
        var plan = await PlanAsync(arguments);

        var found = plan["parts"]!.AsArray().Single(each => (string?)each!["name"] == part)!;
        Assert.Equal((servers, fullAt), ((int?)found["servers"], (int?)found["fullAtRps"]));
        Assert.Equal(need, (double)found["needs"]![unit]!, precision: 6);
        if (other is not null) Assert.Equal(otherNeed, (double)found["needs"]![other]!, precision: 6);
    }

    [Theory]
    [InlineData(Small, "object store", "puts/s", 1800, 1_080_000_000_000, 2_116_800_000)]
    [InlineData(Large, "API servers", "Gbit/s", 16667, 0, 21_168_000_000)]
    public async Task Plan_ReportsTheFirstBottleneckAndDailyStorage(
        string arguments, string part, string limit, int rps, long jobBytes, long recordBytes)
    {
        var plan = await PlanAsync(arguments);

        var first = plan["breaksFirst"]!;
        Assert.Equal((part, limit, rps), ((string?)first["part"], (string?)first["by"], (int)first["rps"]!));
        Assert.Equal(jobBytes, (double)plan["storage"]!["jobBytesADay"]!, precision: 0);
        Assert.Equal(recordBytes, (double)plan["storage"]!["usageRecordBytesADay"]!, precision: 0);
    }

    [Fact]
    public async Task Plan_WithoutJson_PrintsATableAndTheBottleneck()
    {
        var (code, output, errors) = await MillraceProcess.RunAsync(["plan", .. Large.Split(' ')]);

        var text = Encoding.UTF8.GetString(output);
        Assert.True(code == 0, errors);
        Assert.Contains("workers              10  80 cores, 20.48 Gbit/s", text, StringComparison.Ordinal);
        Assert.EndsWith(
            "First bottleneck: API servers, by Gbit/s, at 16,667 requests/s with one server down\n", text,
            StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("", "--rps is required. Specify the peak requests per second.")]
    [InlineData("--rps many", "--rps: 'many' is invalid. Use a number from 1 to 10000000.")]
    [InlineData("--rps 0", "--rps: '0' is invalid. Use a number from 1 to 10000000.")]
    [InlineData("--rps 10 --image-kb -5", "--image-kb: '-5' is invalid. Use a number from 0.1 to 10000000.")]
    [InlineData("--rps 10 --busy-percent 120", "--busy-percent: '120' is invalid. Use a number from 1 to 100.")]
    [InlineData("--rps 10 --cores NaN", "--cores: 'NaN' is invalid. Use a number from 1 to 1024.")]
    [InlineData(
        "--rps 10 --image-kb 5000 --measure", "--measure: Specify an image file if --image-kb is greater than 1000.")]
    public async Task Plan_WithAnInvalidNumber_PrintsOneErrorLine(string arguments, string expected)
    {
        var (code, output, errors) = await MillraceProcess.RunAsync(
            ["plan", .. arguments.Split(' ', StringSplitOptions.RemoveEmptyEntries)]);

        Assert.Equal((2, $"millrace: {expected}\n"), (code, errors));
        Assert.Empty(output);
    }

    [Theory]
    [InlineData("p10-wine.jpg", 304.285, 304.285)]
    [InlineData(null, 200, 320)]
    public async Task Plan_WithMeasure_MeasuresKernelTimeOnThisMachine(string? photo, double kbMin, double kbMax)
    {
        string[] photograph = photo is null ? [] : [TestFiles.PhotoPath(photo)];

        var plan = await PlanAsync("--rps 10 --worker-ms 3", ["--measure", .. photograph]);

        var figures = plan["figures"]!;
        Assert.InRange((double)figures["imageKb"]!, kbMin, kbMax);
        Assert.InRange((double)figures["resultKb"]!, 2, 40);
        Assert.InRange((double)figures["kernelMs"]!, 0.5, 1000);
        Assert.Equal(3, (double)figures["workerMs"]!);
    }

    private static async Task<JsonNode> PlanAsync(string arguments, params string[] more)
    {
        var (code, output, errors) = await MillraceProcess.RunAsync(
            ["plan", .. arguments.Split(' '), "--json", .. more]);
        Assert.True(code == 0, errors);
        return JsonNode.Parse(output)!;
    }
}
