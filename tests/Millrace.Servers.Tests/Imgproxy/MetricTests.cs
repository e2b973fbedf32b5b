using System.Globalization;
using System.Text.RegularExpressions;
using ImageMagick;
using Millrace.Engines;
using Millrace.Testing;

namespace Millrace.Servers.Tests.Imgproxy;

/// <summary>Tests the metrics that dashboards and alerts for imgproxy query.</summary>
public sealed class MetricTests
{
    [Theory]
    [InlineData("", "")]
    [InlineData("imgproxy", "imgproxy_")]
    public async Task Metrics_HaveTheNamesAndLabelsOfImgproxy(string configuredNamespace, string prefix)
    {
        await using var origin = await Origin.StartAsync();
        var address = $"127.0.0.1:{FreePort.Take()}";
        await using var server = await ImgproxyProcess.StartAsync($"""
            IMGPROXY_BIND=127.0.0.1:0
            IMGPROXY_WORKERS=2
            IMGPROXY_DOWNLOAD_TIMEOUT=120
            IMGPROXY_ALLOW_LOOPBACK_SOURCE_ADDRESSES=true
            IMGPROXY_ALLOWED_SOURCES={origin.Address}/
            IMGPROXY_PROMETHEUS_BIND={address}
            IMGPROXY_PROMETHEUS_NAMESPACE={configuredNamespace}
            """);
        var (arrived, release) = (new TaskCompletionSource(), new TaskCompletionSource());
        origin.Handlers["/held"] = context =>
        {
            arrived.SetResult();
            return release.Task.WaitAsync(context.RequestAborted);
        };
        var png = Origin.CreateImage(MagickFormat.Png);
        var cut = png[..(png.AsSpan().IndexOf("IDAT"u8) + 12)];
        origin.Handlers["/cut.png"] = async context => await context.Response.Body.WriteAsync(cut, Cancel);
        string[] urls =
        [
            "/health", $"/_/w:30/plain/{origin.Address}/a.png", $"/_/plain/{origin.Address}/missing",
            $"/_/nothing:1/plain/{origin.Address}/a.png", "/_/plain/local:///a.png",
            $"/_/plain/{origin.Address}/cut.png",
        ];

        foreach (var url in urls) await server.GetAsync(url);
        var held = server.GetAsync($"/_/plain/{origin.Address}/held");
        await arrived.Task.WaitAsync(Wait.DefaultTimeout, Cancel);

        await AssertSeriesAsync(server, address, prefix, new()
        {
            ["requests_total"] = 6,
            ["status_codes_total{status=\"200\"}"] = 1,
            ["status_codes_total{status=\"404\"}"] = 3,
            ["status_codes_total{status=\"422\"}"] = 1,
            ["errors_total{type=\"download\"}"] = 1,
            ["errors_total{type=\"path_parsing\"}"] = 1,
            ["errors_total{type=\"security\"}"] = 1,
            ["errors_total{type=\"processing\"}"] = 1,
            ["errors_total{type=\"timeout\"}"] = 0,
            ["request_duration_seconds_bucket{le=\"+Inf\"}"] = 5,
            ["request_span_duration_seconds_count{span=\"downloading_source_image\"}"] = 3,
            ["request_span_duration_seconds_count{span=\"queue\"}"] = 2,
            ["request_span_duration_seconds_count{span=\"processing_image\"}"] = 2,
            ["workers"] = 2,
            ["requests_in_progress"] = 1,
            ["images_in_progress"] = 0,
            ["workers_utilization"] = 50,
        });
        release.SetResult();
        await held;
        await AssertSeriesAsync(
            server, address, prefix, new() { ["requests_in_progress"] = 0, ["workers_utilization"] = 0 });
    }

    // A request is counted after its response, and the exporter caches its page.
    private static async Task AssertSeriesAsync(
        ImgproxyProcess server, string address, string prefix, Dictionary<string, double> expected)
    {
        using var timeout = new CancellationTokenSource(Wait.DefaultTimeout);
        Dictionary<string, double> found;
        do
        {
            await Task.Delay(TimeSpan.FromMilliseconds(20), TimeProvider.System, Cancel);
            var page = Parse((await server.GetAsync($"http://{address}/metrics")).Text);
            found = expected.Keys.ToDictionary(name => name, name => page.GetValueOrDefault(prefix + name, -1));
        }
        while (!found.SequenceEqual(expected) && !timeout.IsCancellationRequested);
        Assert.Empty(found.Except(expected));
    }

    // The exporter adds the name of the meter as a label.
    private static Dictionary<string, double> Parse(string page) => Regex
        .Matches(Regex.Replace(page, "otel_scope_\\w+=\"[^\"]*\",?", ""), @"^([^#\s]+) (\S+)", RegexOptions.Multiline)
        .DistinctBy(line => line.Groups[1].Value)
        .ToDictionary(
            line => line.Groups[1].Value.Replace("{}", "", StringComparison.Ordinal),
            line => double.Parse(line.Groups[2].Value, CultureInfo.InvariantCulture));
}
