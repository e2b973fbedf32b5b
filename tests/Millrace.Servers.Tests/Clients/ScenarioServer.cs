using System.Collections.Concurrent;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Millrace.Engines;
using Millrace.Testing;
using Millrace.Testing.Servers;

namespace Millrace.Servers.Tests.Clients;

/// <summary>A server with the tenants that the client scenarios use, and a receiver for its webhooks.</summary>
internal sealed class ScenarioServer : StubServer
{
    private const string Settings = """{ "Outbound": { "AllowHttp": true, "AllowedNetworks": ["127.0.0.1/32"] } }""";
    private static readonly string[] Scopes = ["convert", "jobs"];
    private static readonly string[] WebhookHeaders = ["webhook-id", "webhook-timestamp", "webhook-signature"];
    private readonly ConcurrentDictionary<string, TaskCompletionSource<Delivery>> _deliveries = new();
    private readonly HttpClient _admin = new();
    private Service? _service;

    public ScenarioServer()
    {
        App.MapPost("/hook", ReceiveAsync);
        App.MapGet("/hook/{job}", ReplayAsync);
    }

    /// <summary>Creates the tenants, and returns the environment variables that the scenarios read.</summary>
    public async Task<Dictionary<string, string>> SetUpAsync()
    {
        await ListenAsync(this);
        _service = await Service.StartWithKeysAsync(Settings);
        var data = _service.Data;
        _admin.BaseAddress = new Uri(File.ReadAllText(data["management.url"]).Trim());
        _admin.DefaultRequestHeaders.Authorization = new("Bearer", File.ReadAllText(data["operator.secret"]).Trim());

        var receiver = Address + "/hook";
        var (tenant, limited) = (await CreateTenantAsync("Acme"), await CreateTenantAsync("Limited"));
        await SendAsync(HttpMethod.Put, $"/{limited}", ifMatch: "*", body:
            new { name = "Limited", plan = "standard", overrides = new { requestsPerSecond = 1, burst = 1 } });
        var pair = await SendAsync(HttpMethod.Post, $"/{tenant}/signing-pairs", new { });
        var endpoint = await SendAsync(HttpMethod.Put, $"/{tenant}/endpoints/app", new { url = receiver });
        return new()
        {
            ["BASE_URL"] = _service.Address.GetLeftPart(UriPartial.Authority),
            ["TENANT"] = tenant,
            ["SIGNING_KEY"] = (string)pair["key"]!,
            ["SIGNING_SALT"] = (string)pair["salt"]!,
            ["RECEIVER"] = receiver,
            ["WEBHOOK_SECRET"] = (string)endpoint["secret"]!,
            ["API_KEY"] = await CreateKeyAsync(tenant),
            ["LIMITED_API_KEY"] = await CreateKeyAsync(limited),
            ["PHOTO"] = TestFiles.PhotoPath("p2x-kodak23.jpg"),
        };
    }

    public override async ValueTask DisposeAsync()
    {
        if (_service is not null) await _service.DisposeAsync();
        await base.DisposeAsync();
        _admin.Dispose();
    }

    private async Task<string> CreateTenantAsync(string name) =>
        (string)(await SendAsync(HttpMethod.Post, "", new { name, plan = "standard" }))["id"]!;

    private async Task<string> CreateKeyAsync(string tenant) =>
        (string)(await SendAsync(HttpMethod.Post, $"/{tenant}/keys", new { name = "app", scopes = Scopes }))["key"]!;

    private async Task<JsonNode> SendAsync(HttpMethod method, string path, object body, string? ifMatch = null)
    {
        using var request = new HttpRequestMessage(method, "/admin/v1/tenants" + path);
        request.Content = JsonContent.Create(body);
        if (ifMatch is not null) request.Headers.Add("If-Match", ifMatch);
        using var response = await _admin.SendAsync(request, Cancel);
        var text = await response.Content.ReadAsStringAsync(Cancel);
        Assert.True(response.IsSuccessStatusCode, text);
        return JsonNode.Parse(text)!;
    }

    private async Task ReceiveAsync(HttpContext context)
    {
        using var reader = new StreamReader(context.Request.Body);
        var body = await reader.ReadToEndAsync(context.RequestAborted);
        var headers = WebhookHeaders.ToDictionary(name => name, name => context.Request.Headers[name].ToString());
        GetDelivery((string)JsonNode.Parse(body)!["data"]!["id"]!).TrySetResult(new(headers, body));
    }

    // Responds with the headers and the body of a job's webhook message, as soon as the message has arrived.
    private async Task ReplayAsync(HttpContext context)
    {
        var job = (string)context.Request.RouteValues["job"]!;
        var delivery = await GetDelivery(job).Task.WaitAsync(Wait.DefaultTimeout, context.RequestAborted);
        foreach (var (name, value) in delivery.Headers) context.Response.Headers[name] = value;
        await context.Response.WriteAsync(delivery.Body, context.RequestAborted);
    }

    private TaskCompletionSource<Delivery> GetDelivery(string job) =>
        _deliveries.GetOrAdd(job, _ => new(TaskCreationOptions.RunContinuationsAsynchronously));

    private sealed record Delivery(Dictionary<string, string> Headers, string Body);
}
