using System.Net.Http.Headers;
using Millrace.Testing;
using Millrace.Testing.Servers;

namespace Millrace.Servers.Tests.Telemetry;

/// <summary>Tests the traces, logs and metrics that are exported through OTLP for a request.</summary>
public sealed class OtlpTests
{
    private const string TraceId = "0af7651916cd43dd8448eb211c80319c";

    private static readonly string[] Spans = ["read", "convert", "work", "kernel"];
    private static readonly string[] SpansOfAJob = ["work", "kernel", "deliver"];

    [Fact]
    public async Task Request_WithATraceparent_AppearsInTracesLogsAndMetrics()
    {
        await using var receiver = await OtlpReceiver.OpenAsync();
        await using var service = await ServiceProcess.LaunchAsync(
            "{}", [.. receiver.Environment, ("OTEL_RESOURCE_ATTRIBUTES", "deployment.environment=tests")]);

        var job = await ConvertAsync(service);
        await Wait.UntilAsync(
            () => Spans.All(span => receiver.HasSpan(span, TraceId)) && OtlpReceiver.Has(receiver.Traces, job),
            "all spans of the request are received");
        await Wait.UntilAsync(
            () => OtlpReceiver.Has(receiver.Logs, $"{job} from tenant acme: POST"), "the log entry is received");
        await Wait.UntilAsync(
            () => OtlpReceiver.Has(receiver.Metrics, "millrace.edge.requests"), "metrics are received");

        string[] expected = ["acme", "millrace-serve", "deployment.environment"];
        Assert.All(expected, text => Assert.True(OtlpReceiver.Has(receiver.Traces, text), text));
        Assert.All(expected, text => Assert.True(OtlpReceiver.Has(receiver.Logs, text), text));
        Assert.True(OtlpReceiver.Has(receiver.Traces, "millrace.worker"), "No span names the worker.");
        var line = receiver.Logs.Where(body => OtlpReceiver.Has([body], job));
        Assert.True(HasId(line, TraceId), "The log entry does not contain the trace ID.");
        Assert.False(
            OtlpReceiver.Has(receiver.Traces.Concat(receiver.Logs), "width=4321"), "The query string was exported.");
    }

    [Fact]
    public async Task Job_WithAWebhook_IsOneTraceFromRequestToDelivery()
    {
        await using var receiver = await OtlpReceiver.OpenAsync();
        await using var service = await ServiceProcess.LaunchAsync($$"""
            {
              "Outbound": { "AllowHttp": true, "AllowedNetworks": ["127.0.0.1/32"] },
              "Webhooks": { "Endpoints": [{
                "Tenant": "acme", "Name": "main", "Url": "{{receiver.Address}}/hook",
                "Secrets": ["whsec_MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSw"] }] }
            }
            """, receiver.Environment);

        var job = await PostAsync(service, "/v1/jobs?width=30&webhook=main");

        await Wait.UntilAsync(
            () => SpansOfAJob.All(span => receiver.HasSpan(span, TraceId)), "all spans of the job are received");
        Assert.True(OtlpReceiver.Has(receiver.Traces, job), "No trace contains the job ID.");
    }

    private static Task<string> ConvertAsync(Service service) => PostAsync(service, "/v1/images:convert?width=4321");

    private static async Task<string> PostAsync(Service service, string address)
    {
        using var request = new HttpRequestMessage(HttpMethod.Post, address);
        request.Content = new ByteArrayContent(TestFiles.Photo("exif6-seeding.jpg"));
        request.Content.Headers.ContentType = new MediaTypeHeaderValue("application/octet-stream");
        request.Headers.Add("traceparent", $"00-{TraceId}-b7ad6b7169203331-01");
        request.Headers.Add("Millrace-Tenant", "acme");
        using var answer = await service.Client.SendAsync(request, TestContext.Current.CancellationToken);
        Assert.True(answer.IsSuccessStatusCode, $"The request failed with status {answer.StatusCode}.");
        return answer.Headers.GetValues("Millrace-Job").Single();
    }

    private static bool HasId(IEnumerable<byte[]> bodies, string id) =>
        bodies.Any(body => body.AsSpan().IndexOf(System.Convert.FromHexString(id)) >= 0);
}
