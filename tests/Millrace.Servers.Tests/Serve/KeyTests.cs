using System.Net;
using System.Net.Http.Headers;
using System.Net.Sockets;
using System.Text;
using System.Text.Json;
using System.Text.RegularExpressions;
using Millrace.Testing;
using Millrace.Testing.Servers;

namespace Millrace.Servers.Tests.Serve;

/// <summary>
/// Tests a server with API keys enabled: the key printed at first startup, and the administration commands.
/// </summary>
public sealed partial class KeyTests
{
    private static readonly byte[] Photo = TestFiles.Photo("exif6-seeding.jpg");

    [Fact]
    public async Task Serve_InAnEmptyDirectory_PrintsAKeyThatSurvivesAKill()
    {
        using var data = new TemporaryDirectory();
        string key;
        await using (var first = MillraceProcess.Serve(data.Path))
        {
            var client = await first.ConnectAsync();
            var line = first.OutputText;
            using var _ = client;
            key = KeyText().Match(line).Value;
            Assert.Equal(HttpStatusCode.OK, await ConvertAsync(client, key));
            Assert.Equal(HttpStatusCode.Unauthorized, await ConvertAsync(client, null));
            await AssertPublicEndpointsAsync(client, key);
        }
        await using var second = MillraceProcess.Serve(data.Path);
        var again = await second.ConnectAsync();
        var greeting = second.OutputText;
        using var __ = again;

        Assert.DoesNotContain("mr_", greeting, StringComparison.Ordinal);
        Assert.Equal(HttpStatusCode.OK, await ConvertAsync(again, key));
    }

    [Fact]
    public async Task Keys_CreatedAndRevokedByCommand_TakeEffectWithinSeconds()
    {
        using var data = new TemporaryDirectory();
        await using var server = MillraceProcess.Serve(data.Path);
        var client = await server.ConnectAsync();
        using var own = client;

        var made = await RunCommandAsync(data, "tenants", "create", "--name", "Acme");
        var tenant = TenantText().Match(made).Value;
        var key = await RunCommandAsync(data, "keys", "create", tenant, "--name", "ci");
        var text = KeyText().Match(key).Value;
        Assert.Equal(HttpStatusCode.OK, await ConvertAsync(client, text));
        await RunCommandAsync(data, "tenants", "suspend", tenant);
        await WaitForStatusAsync(client, text, HttpStatusCode.Forbidden);
        await RunCommandAsync(data, "tenants", "resume", tenant);
        await WaitForStatusAsync(client, text, HttpStatusCode.OK);
        await RunCommandAsync(data, "keys", "revoke", tenant, KeyId().Match(key).Value);
        await WaitForStatusAsync(client, text, HttpStatusCode.Unauthorized);

        Assert.Contains("standard", await RunCommandAsync(data, "plans", "list"), StringComparison.Ordinal);
        Assert.DoesNotContain(text, server.Errors, StringComparison.Ordinal);
        var (exitCode, _, errors) = await MillraceProcess.RunAsync(
            ["tenants", "show", "nobody", "--data", data.Path]);
        Assert.Equal((1, true), (exitCode, errors.Contains("tenant was not found", StringComparison.Ordinal)));
    }

    [Fact]
    public async Task Jobs_WhenTheTenantIsDeletedAndRestored_CompleteAndRemainAvailable()
    {
        using var data = new TemporaryDirectory();
        await using var server = MillraceProcess.Serve(data.Path, "--kernels", "1");
        var client = await server.ConnectAsync();
        using var own = client;
        var tenant = TenantText().Match(await RunCommandAsync(data, "tenants", "create", "--name", "Acme")).Value;
        var key = KeyText().Match(await RunCommandAsync(data, "keys", "create", tenant, "--name", "ci")).Value;
        client.DefaultRequestHeaders.Authorization = new("Bearer", key);
        var jobs = new List<string>();
        for (var i = 0; i < 12; i++)
        {
            jobs.Add(
                await SubmitAcceptedJobAsync(client, $"/v1/jobs?width={1000 + i}&format=avif"));
        }

        await RunCommandAsync(data, "tenants", "delete", tenant);
        await WaitForStatusAsync(client, key, HttpStatusCode.Unauthorized);
        using var unheard = await client.GetAsync(jobs[0], Cancel);
        Assert.Equal(HttpStatusCode.Unauthorized, unheard.StatusCode);
        await RunCommandAsync(data, "tenants", "resume", tenant);
        await WaitForStatusAsync(client, key, HttpStatusCode.OK);

        foreach (var job in jobs)
        {
            await Wait.UntilAsync(async () => await StateAsync(client, job) == "succeeded", $"{job} has succeeded");
            Assert.NotEmpty(await client.GetByteArrayAsync(job + "/result", Cancel));
        }
    }

    [Fact]
    public async Task Serve_DisablesCoreDumps()
    {
        using var data = new TemporaryDirectory();
        await using var server = MillraceProcess.Serve(data.Path);
        var client = await server.ConnectAsync();
        client.Dispose();

        var limits = await File.ReadAllTextAsync($"/proc/{server.Id}/limits", Cancel);

        Assert.Matches(@"Max core file size\s+0\s+0\s", limits);
    }

    [Fact]
    public async Task Serve_WithRuntimeCrashDumpsEnabled_DoesNotStart()
    {
        using var data = new TemporaryDirectory();

        var (exitCode, _, errors) = await MillraceProcess.RunAsync(
            ServiceProcess.Arguments(data), environment: ("DOTNET_DbgEnableMiniDump", "1"));

        Assert.True(exitCode == 2, $"exit code {exitCode}: {errors}");
        Assert.Contains("DOTNET_DbgEnableMiniDump is set", errors, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Job_WithATenantManagedEndpoint_SendsASignedWebhook()
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        using var data = new TemporaryDirectory();
        data.Write("millrace.json", """
            {"Outbound": {"AllowHttp": true, "AllowedNetworks": ["127.0.0.1/32"]}}
            """u8.ToArray());
        await using var server = MillraceProcess.Serve(data.Path);
        var client = await server.ConnectAsync();
        var line = server.OutputText;
        using var _ = client;
        client.DefaultRequestHeaders.Authorization = new("Bearer", KeyText().Match(line).Value);
        var ear = $"http://127.0.0.1:{((IPEndPoint)listener.LocalEndpoint).Port}/hook";

        using var made = await client.PutAsJsonAsync("/v1/account/endpoints/ear", new { url = ear }, Cancel);
        Assert.True(made.IsSuccessStatusCode, await made.Content.ReadAsStringAsync(Cancel));
        await Wait.UntilAsync(
            async () => await SubmitAsync(client) == HttpStatusCode.Accepted, "the edge accepts the new endpoint");
        using var caller = await listener.AcceptTcpClientAsync(Cancel).AsTask().WaitAsync(Wait.DefaultTimeout, Cancel);
        using var reader = new StreamReader(caller.GetStream());

        var head = new StringBuilder();
        while (await reader.ReadLineAsync(Cancel) is { Length: > 0 } text) head.AppendLine(text);
        Assert.Contains("POST /hook", head.ToString(), StringComparison.Ordinal);
        Assert.Contains("webhook-signature: v1,", head.ToString(), StringComparison.Ordinal);
    }

    private static async Task<HttpStatusCode> SubmitAsync(HttpClient client)
    {
        using var content = new ByteArrayContent(Photo);
        using var answer = await client.PostAsync("/v1/jobs?width=30&webhook=ear", content, Cancel);
        return answer.StatusCode;
    }

    private static async Task<string> SubmitAcceptedJobAsync(HttpClient client, string address)
    {
        using var content = new ByteArrayContent(Photo);
        using var answer = await client.PostAsync(address, content, Cancel);
        Assert.Equal(HttpStatusCode.Accepted, answer.StatusCode);
        return answer.Headers.Location!.ToString();
    }

    private static async Task<string?> StateAsync(HttpClient client, string job)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, job);
        request.Headers.Accept.ParseAdd("application/json");
        using var answer = await client.SendAsync(request, Cancel);
        using var state = JsonDocument.Parse(await answer.Content.ReadAsStringAsync(Cancel));
        return state.RootElement.GetProperty("state").GetString();
    }

    private static async Task<HttpStatusCode> ConvertAsync(HttpClient client, string? key)
    {
        using var request = new HttpRequestMessage(HttpMethod.Post, "/v1/images:convert?width=50");
        if (key is not null) request.Headers.Authorization = new AuthenticationHeaderValue("Bearer", key);
        request.Content = new ByteArrayContent(Photo);
        using var answer = await client.SendAsync(request, Cancel);
        return answer.StatusCode;
    }

    // The public port serves the tenant's account API, but not the operator API or the feed.
    private static async Task AssertPublicEndpointsAsync(HttpClient client, string key)
    {
        foreach (var (path, expected) in new[]
        {
            ("/v1/account", HttpStatusCode.OK), ("/v1/account/keys", HttpStatusCode.OK),
            ("/openapi/account.json", HttpStatusCode.OK), ("/admin/v1/tenants", HttpStatusCode.NotFound),
            ("/feed/v1/digest", HttpStatusCode.NotFound),
        })
        {
            using var request = new HttpRequestMessage(HttpMethod.Get, path);
            request.Headers.Authorization = new AuthenticationHeaderValue("Bearer", key);
            using var answer = await client.SendAsync(request, Cancel);
            Assert.Equal((path, expected), (path, answer.StatusCode));
        }
    }

    private static Task WaitForStatusAsync(HttpClient client, string key, HttpStatusCode expected) =>
        Wait.UntilAsync(async () => await ConvertAsync(client, key) == expected, $"the response status is {expected}");

    private static async Task<string> RunCommandAsync(TemporaryDirectory data, params string[] arguments)
    {
        var (exitCode, output, errors) = await MillraceProcess.RunAsync([.. arguments, "--data", data.Path]);
        Assert.True(exitCode == 0, $"exit code {exitCode}: {errors}");
        return Encoding.UTF8.GetString(output);
    }

    [GeneratedRegex("mr_[A-Za-z0-9]{36}")]
    private static partial Regex KeyText();

    [GeneratedRegex("key_[A-Za-z0-9]{16}")]
    private static partial Regex KeyId();

    [GeneratedRegex("t-[a-z0-9]{22}")]
    private static partial Regex TenantText();
}
