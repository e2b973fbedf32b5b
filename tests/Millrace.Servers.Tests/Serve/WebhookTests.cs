using System.Net;
using System.Text.Json;
using Millrace.Engines;
using Millrace.Testing;
using Millrace.Testing.Servers;

namespace Millrace.Servers.Tests.Serve;

/// <summary>End-to-end tests of job completion webhooks.</summary>
public sealed class WebhookTests
{
    private const string Secret = "whsec_MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSw";
    private static readonly string[] Networks = ["127.0.0.1/32"];

    [Fact]
    public async Task Job_WithAWebhook_SendsASignedRequestAndLogsTheDelivery()
    {
        var received = new TaskCompletionSource<string>(TaskCreationOptions.RunContinuationsAsynchronously);
        await using var receiver = await StubServer.StartAsync(async context =>
        {
            var request = context.Request;
            using var body = new StreamReader(request.Body);
            var headers = string.Concat(request.Headers.Select(header => $"{header.Key}: {header.Value}\r\n"));
            received.TrySetResult(
                $"{request.Method} {request.Path} {request.Protocol}\r\n{headers}{await body.ReadToEndAsync()}");
        });
        await using var service = await Service.StartAsync(Settings(receiver.Port));

        var job = await SubmitAsync(service, "width=30&webhook=ear");
        var heard = await received.Task.WaitAsync(Wait.DefaultTimeout, Cancel);

        Assert.StartsWith("POST /hook HTTP/1.1\r\n", heard, StringComparison.Ordinal);
        Assert.Contains($"webhook-id: msg_{job:N}_succeeded\r\n", heard, StringComparison.Ordinal);
        Assert.Contains("webhook-signature: v1,", heard, StringComparison.Ordinal);
        Assert.Contains("\"type\":\"job.succeeded\"", heard, StringComparison.Ordinal);
        await Wait.UntilAsync(
            async () => await StateAsync(service, job) == "delivered", "the delivery is logged");
    }

    [Fact]
    public async Task Job_WithAnUnregisteredWebhook_Returns400()
    {
        await using var service = await Service.StartAsync();
        using var content = new ByteArrayContent(Testing.TestFiles.Photo("p16-fossa.jpg"));

        using var answer = await service.Client.PostAsync(
            "/v1/jobs?webhook=https%3A%2F%2Fexample.org%2F", content, Cancel);

        Assert.Equal(HttpStatusCode.BadRequest, answer.StatusCode);
    }

    private static string Settings(int port) => JsonSerializer.Serialize(new
    {
        Outbound = new { AllowHttp = true, AllowedNetworks = Networks },
        Webhooks = new
        {
            Endpoints = new[]
            {
                new { Tenant = "open", Name = "ear", Url = GetWebhookUrl(port), Secrets = new[] { Secret } },
            },
        },
    });

    private static string GetWebhookUrl(int port) => $"http://127.0.0.1:{port}/hook";

    private static async Task<Guid> SubmitAsync(Service service, string query)
    {
        using var content = new ByteArrayContent(Testing.TestFiles.Photo("p16-fossa.jpg"));
        content.Headers.ContentType = new("image/jpeg");
        using var answer = await service.Client.PostAsync("/v1/jobs?" + query, content, Cancel);
        var text = await answer.Content.ReadAsStringAsync(Cancel);
        Assert.True(answer.StatusCode == HttpStatusCode.Accepted, text);
        using var json = JsonDocument.Parse(text);
        return json.RootElement.GetProperty("id").GetGuid();
    }

    private static async Task<string?> StateAsync(Service service, Guid job)
    {
        using var answer = await service.Client.GetAsync($"/v1/webhooks/deliveries/{job}", Cancel);
        if (!answer.IsSuccessStatusCode) return null;
        using var json = JsonDocument.Parse(await answer.Content.ReadAsStringAsync(Cancel));
        return json.RootElement.GetProperty("state").GetString();
    }
}
