using System.Text;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Http;
using Millrace.Engines;
using Millrace.Testing;
using Millrace.Testing.Servers;

namespace Millrace.Commands.Tests.Top;

public sealed class TopTests
{
    private const string FirstScrape = """
        # TYPE http_server_request_duration_seconds histogram
        http_server_request_duration_seconds_count{http_response_status_code="200",http_route="/v1/jobs"} 100
        http_server_request_duration_seconds_bucket{http_response_status_code="200",http_route="/v1/jobs",le="0.1"} 100
        http_server_request_duration_seconds_bucket{http_response_status_code="200",http_route="/v1/jobs",le="0.2"} 100
        http_server_request_duration_seconds_bucket{http_response_status_code="200",http_route="/v1/jobs",le="+Inf"} 100
        http_server_request_duration_seconds_count{http_response_status_code="200",http_route="/internal/v1/x"} 7
        """;

    // Adds 300 responses with status 200 (150 within 0.1 s and 150 within 0.2 s), a new series of 100 responses with
    // status 503, and 900 internal requests.
    private const string SecondScrape = """
        # TYPE http_server_request_duration_seconds histogram
        http_server_request_duration_seconds_count{http_response_status_code="200",http_route="/v1/jobs"} 400
        http_server_request_duration_seconds_bucket{http_response_status_code="200",http_route="/v1/jobs",le="0.1"} 250
        http_server_request_duration_seconds_bucket{http_response_status_code="200",http_route="/v1/jobs",le="0.2"} 400
        http_server_request_duration_seconds_bucket{http_response_status_code="200",http_route="/v1/jobs",le="+Inf"} 400
        http_server_request_duration_seconds_count{http_response_status_code="503"} 100
        http_server_request_duration_seconds_bucket{http_response_status_code="503",le="0.1"} 100
        http_server_request_duration_seconds_bucket{http_response_status_code="503",le="0.2"} 100
        http_server_request_duration_seconds_bucket{http_response_status_code="503",le="+Inf"} 100
        http_server_request_duration_seconds_count{http_response_status_code="200",http_route="/internal/v1/x"} 907
        millrace_edge_in_flight{otel_scope_name="Millrace.Edge"} 3
        millrace_queue_depth{lane="bulk"} 12
        millrace_queue_oldest_age_seconds{lane="bulk"} 95.5
        dotnet_process_memory_working_set_bytes 200000000
        """;

    private const string Worker = """
        # TYPE millrace_worker_kernels gauge
        millrace_worker_kernels{otel_scope_name="Millrace.Worker"} 5
        millrace_worker_kernel_deaths_total{cause="signal"} 2
        millrace_worker_kernel_deaths_total{cause="retired"} 40
        millrace_worker_kernel_deaths_total{cause="\ESC[2J\"quoted\""} 1
        millrace_worker_kernel_memory_bytes 300000000
        millrace_queue_depth{lane="bulk"} 11
        dotnet_process_memory_working_set_bytes 100000000
        broken{ 1
        """;

    private static string Hostile => Worker.Replace("\\ESC", "\e", StringComparison.Ordinal);

    [Fact]
    public async Task Json_WithTwoMembers_ReportsRatesAndCurrentValues()
    {
        await using var edge = await ServeMetricsAsync(FirstScrape, SecondScrape);
        await using var worker = await ServeMetricsAsync(Hostile);

        var (code, output, errors) = await RunAsync("--once", "--json", "--server", edge.Address, worker.Address);

        Assert.True(code == 0, errors);
        var seen = JsonNode.Parse(output)!;
        var requests = seen["requestsPerSecond"]!;
        Assert.Equal(3, (double)requests["200"]! / (double)requests["503"]!, precision: 6);
        Assert.Equal(0.08, (double)seen["p50Seconds"]!, precision: 6);
        Assert.Equal(0.1973, (double)seen["p99Seconds"]!, precision: 3);
        var lane = seen["lanes"]![0]!;
        Assert.Equal((12, 95.5), ((double)lane["waiting"]!, (double)lane["oldestSeconds"]!));
        Assert.Equal(2, (double)seen["kernelDeaths"]!["signal"]!);
        Assert.Null(seen["kernelDeaths"]!["retired"]);
        var (first, second) = (seen["members"]![0]!, seen["members"]![1]!);
        Assert.Equal((3, 2e8), ((double)first["inHand"]!, (double)first["memoryBytes"]!));
        Assert.Equal(
            (5, 3, 4e8),
            ((double)second["kernels"]!, (double)second["kernelDeaths"]!, (double)second["memoryBytes"]!));
    }

    [Fact]
    public async Task Once_SanitizesControlCharactersAndListsUnreachableMembers()
    {
        await using var worker = await ServeMetricsAsync(Hostile);

        var (code, output, errors) = await RunAsync("--once", "--server", worker.Address, "http://127.0.0.1:1");

        Assert.True(code == 0, errors);
        Assert.DoesNotContain('\e', output);
        Assert.Contains("1 not responding", output, StringComparison.Ordinal);
        Assert.Contains("?[2J\"quoted\": 1, signal: 2", output, StringComparison.Ordinal);
        Assert.Matches(@"- +http://127\.0\.0\.1:1 +is unreachable", output);
        Assert.Matches(@"bulk +11 +0 s\n", output);
    }

    [Fact]
    public async Task Once_WithARunningServer_ShowsItsKernelsAndLanes()
    {
        await using var service = await ServiceProcess.LaunchAsync();
        await service.WarmKernelsAsync();

        var (code, output, errors) = await RunAsync("--once", "--server", service.Address.ToString());

        Assert.True(code == 0, errors);
        Assert.Matches(@"interactive +0 +0 s\nheavy +0 +0 s\nbulk +0 +0 s\nwebhook +0 +0 s\n", output);
        Assert.Matches(
            $@"serve +http://{service.Address.Authority} +0\.0 +0 +2 +0 +\d\.\d +\d+ MB\n", output);
    }

    [Theory]
    [InlineData("--once --server http://127.0.0.1:1", 1, "http://127.0.0.1:1/ is unreachable")]
    [InlineData("", 2, "The output is not a terminal. Use --once")]
    [InlineData("--once --server nonsense", 2, "'nonsense' is not a valid URL. Example: http://127.0.0.1:8080.")]
    [InlineData("--once --interval 0", 2, "--interval: '0' is not an integer from 1 to 60.")]
    public async Task Top_WhenItCannotShowAnything_ReportsTheReason(string arguments, int expected, string said)
    {
        var (code, output, errors) = await RunAsync(arguments.Split(' ', StringSplitOptions.RemoveEmptyEntries));

        Assert.Equal((expected, ""), (code, output));
        Assert.Contains(said, errors, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Top_WhenTheResponseIsNotMetrics_ReportsAnError()
    {
        await using var other = await ServeMetricsAsync("<html>hello</html>");

        var (code, _, errors) = await RunAsync("--once", "--server", other.Address);

        Assert.Equal(1, code);
        Assert.Contains("did not return Prometheus metrics", errors, StringComparison.Ordinal);
    }

    private static async Task<(int ExitCode, string Output, string Errors)> RunAsync(params string[] arguments)
    {
        string[] quickly = arguments.Contains("--interval") ? [] : ["--interval", "1"];
        var (code, output, errors) = await MillraceProcess.RunAsync(["top", .. quickly, .. arguments]);
        return (code, Encoding.UTF8.GetString(output), errors);
    }

    // Serves the pages in sequence, then repeats the last page.
    private static Task<StubServer> ServeMetricsAsync(params string[] pages)
    {
        var count = 0;
        return StubServer.StartAsync(context => context.Request.Path == "/metrics"
            ? context.Response.WriteAsync(pages[Math.Min(count++, pages.Length - 1)])
            : Results.NotFound().ExecuteAsync(context));
    }
}
