using System.Globalization;
using System.Text;
using System.Text.Json.Nodes;
using Millrace.Testing;

namespace Millrace.Commands.Tests.Plan;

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

    // Of the 900 requests/s that are not jobs, 450 are cache hits, which leaves 550 conversions per second. The
    // hits need another 200 rows/s.
    private const string Cached = Small + " --cache-hit-percent 50";

    // Each of 3 edges writes one row per minute for each of 40,000 tenants.
    private const string ManyHits = "--rps 10000 --jobs-percent 0 --cache-hit-percent 100 --tenants 40000 --edges 3";

    // 1,000 requests/s of 2 s each occupy 2,000 kernels. Ten workers have 1,000.
    private const string Slow = Small + " --conversion-ms 2000 --kernels 100 --workers 10";

    // A quarter of 0.4 GB holds 100 sources of 1 MB. Each of 10,000 requests/s stays for 93 + 7 ms.
    private const string Cramped = "--rps 10000 --image-kb 1000 --jobs-percent 0 --gbit 1000 --cores 100 "
        + "--busy-percent 50 --kernel-ms 7 --client-ms 93 --memory-gb 0.4 --edge-ms 1";

    // Each of three edges admits 1,000 kernels + 1,000 / 3 waiting requests. Each request stays for 9 + 1 s.
    private const string SlowClients = "--rps 100 --jobs-percent 0 --edges 3 --workers 10 --kernels 100 "
        + "--conversion-ms 1000 --client-ms 9000";

    // Neither cores, the network nor memory limit these servers.
    private const string Ample = "--rps 1000 --jobs-percent 0 --cores 1000 --gbit 1000 --image-kb 1 --result-kb 1 "
        + "--edge-ms 0.1 --worker-ms 0.1 --kernel-ms 0.1 --client-ms 0";

    [Theory]
    [InlineData(Cached, "API servers", 2, 7547, "cores", 1.325, "Gbit/s", 0.64)]
    [InlineData(Cached, "workers", 3, 3636, "cores", 5.5, "Gbit/s", 0.44)]
    [InlineData(Cached, "usage ledger", null, 1000, "rows/s", 500.0)]
    [InlineData(ManyHits, "usage ledger", null, null, "rows/s", 2000.0)]
    [InlineData(Slow, "workers", 10, 450, "kernels", 2000.0)]
    [InlineData(Cramped, "API servers", 21, 20000, "in flight", 1000.0)]
    [InlineData(SlowClients, "API servers", 3, 267, "in flight", 1000.0)]
    [InlineData(Large, "queue cells", null, 24000, "busy leaders", 1.666667)]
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
    [InlineData(Small, "object store", "puts/s", 1800, 1_080_000_000_000, 2_229_120_000)]
    [InlineData(Large, "API servers", "Gbit/s", 16667, 0, 22_291_200_000)]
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
    public async Task Plan_WithTooFewWorkers_ReportsTheirLimitAndTheNumberNeeded()
    {
        var workers = (await PlanAsync(Slow))["parts"]![1]!;

        Assert.Equal((500, 41), ((int)workers["fullAtRpsAllUp"]!, (int)workers["serversNeeded"]!));
    }

    // A leader needs 1 ms per message, so 10,000 requests/s at 50% load need 20 cells, however many cores there are.
    [Theory]
    [InlineData("", 20, 20000)]
    [InlineData(" --cells 4", 4, 4000)]
    public async Task Plan_LimitsEachCellToOneLeader(string option, int cells, int fullAt)
    {
        var plan = await PlanAsync("--rps 10000 --queue-ms 3 --busy-percent 50 --cores 1000" + option);

        Assert.Equal((cells, 20), ((int)plan["cells"]!, (int)plan["cellsNeeded"]!));
        Assert.Equal(fullAt, (int)plan["parts"]!.AsArray()[^1]!["fullAtRps"]!);
    }

    // The columns of the published table are an upload, an uncached URL, a cache hit and a worker.
    [Theory]
    [InlineData("API servers", "", new[] { 0, 1 })]
    [InlineData("API servers", " --cache-hit-percent 100", new[] { 2 })]
    [InlineData("workers", "", new[] { 3 })]
    public async Task Plan_WithAmpleHardware_StopsAtThePublishedCeiling(string part, string option, int[] columns)
    {
        var row = File.ReadLines(Path.Combine(TestFiles.Root, "docs/internals/performance.md"))
            .Single(line => line.StartsWith("| **Ceiling", StringComparison.Ordinal)).Split('|')[2..];
        var ceiling = columns.Min(i => int.Parse(row[i], NumberStyles.Number, CultureInfo.InvariantCulture));

        var plan = await PlanAsync(Ample + " --edges 2 --workers 2" + option);

        var found = plan["parts"]!.AsArray().Single(each => (string?)each!["name"] == part)!;
        Assert.Equal(ceiling, (int)found["fullAtRps"]!);
        Assert.InRange((int)plan["singleServer"]!["fullAtRps"]!, 1, ceiling);
    }

    [Theory]
    [InlineData("--rps 50", true, "cores")]
    [InlineData("--rps 50 --cores 2 --conversion avif-1024", false, "cores")]
    [InlineData("--rps 500 --jobs-percent 100", false, "puts/s")]
    [InlineData("--rps 5000 --jobs-percent 0", false, "cores")]
    [InlineData("--rps 5000 --jobs-percent 0 --cache-hit-percent 90", true, "cores")]
    public async Task Plan_RecommendsASingleServerOnlyIfOneIsEnough(string arguments, bool isEnough, string limit)
    {
        var single = (await PlanAsync(arguments))["singleServer"]!;

        Assert.Equal((isEnough, limit), ((bool)single["isEnough"]!, (string?)single["by"]));
    }

    [Fact]
    public async Task Plan_WithAConversion_UsesItsCostsUnlessTheyAreGiven()
    {
        var figures = (await PlanAsync("--rps 10 --conversion webp-1024 --result-kb 9"))["figures"]!;

        Assert.Equal((46, 9), ((int)figures["kernelMs"]!, (int)figures["resultKb"]!));
    }

    [Fact]
    public async Task Plan_WithoutJson_PrintsATableAndTheBottleneck()
    {
        var (code, output, errors) = await MillraceProcess.RunAsync(["capacity", .. Large.Split(' ')]);

        var text = Encoding.UTF8.GetString(output);
        Assert.True(code == 0, errors);
        Assert.Contains("workers              10  80 cores, 20.48 Gbit/s", text, StringComparison.Ordinal);
        Assert.EndsWith(
            "First bottleneck: API servers, by Gbit/s, at 16,667 requests/s with one server down\n", text,
            StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("", "--rps is required. Specify the peak requests per second.")]
    [InlineData("--rps many", "--rps: 'many' is invalid. Write only a number, such as 1500 or 9.99.")]
    [InlineData("--rps 10.000", "--rps: '10.000' is invalid. 10.000 is ambiguous. Write 10000 or 10.")]
    [InlineData("--rps 0", "--rps: '0' is invalid. Use a number from 1 to 10000000.")]
    [InlineData("--rps 10 --image-kb -5", "--image-kb: '-5' is invalid. Use a number from 0.1 to 10000000.")]
    [InlineData("--rps 10 --busy-percent 120", "--busy-percent: '120' is invalid. Use a number from 1 to 100.")]
    [InlineData("--rps 10 --edges 2.5", "--edges: '2.5' is invalid. Use an integer from 1 to 10000.")]
    [InlineData("--rps 10 --conversion gif", "--conversion: 'gif' is invalid. Use one of jpeg-300, jpeg-1024, "
        + "webp-300, webp-1024, avif-300, avif-1024, png-300, png-1024.")]
    [InlineData("--rps 10 --cores NaN", "--cores: 'NaN' is invalid. Write only a number, such as 1500 or 9.99.")]
    [InlineData(
        "--rps 10 --image-kb 5000 --measure", "--measure: Specify an image file if --image-kb is greater than 1000.")]
    public async Task Plan_WithAnInvalidNumber_PrintsOneErrorLine(string arguments, string expected)
    {
        var (code, output, errors) = await MillraceProcess.RunAsync(
            ["capacity", .. arguments.Split(' ', StringSplitOptions.RemoveEmptyEntries)]);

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
            ["capacity", .. arguments.Split(' '), "--json", .. more]);
        Assert.True(code == 0, errors);
        return JsonNode.Parse(output)!;
    }
}
