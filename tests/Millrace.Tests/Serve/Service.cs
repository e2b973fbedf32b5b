using System.Net.Http.Headers;
using System.Net.Sockets;
using System.Text;
using System.Text.Json;
using System.Text.RegularExpressions;
using Millrace.Testing;

namespace Millrace.Tests.Serve;

/// <summary>A <c>millrace serve</c> process on a free port, with its own data directory and settings.</summary>
internal sealed partial class Service : IAsyncDisposable
{
    private readonly TemporaryDirectory _data;

    private Service(TemporaryDirectory data, MillraceProcess process) => (_data, Process) = (data, process);

    public MillraceProcess Process { get; private set; }

    public TemporaryDirectory Data => _data;

    public HttpClient Client { get; private set; } = null!;

    public Uri Address => Client.BaseAddress!;

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public static IReadOnlyList<string> Arguments(TemporaryDirectory data) =>
        ["serve", "--urls", "http://127.0.0.1:0", "--data", data.Path, "--open"];

    public static Task<Service> StartAsync(
        string settings = "{}", params (string Name, string Value)[] environment) =>
        StartAsync([], settings, environment);

    /// <summary>Starts a server with additional command-line arguments.</summary>
    public static async Task<Service> StartAsync(
        IReadOnlyList<string> arguments, string settings = "{}", params (string Name, string Value)[] environment)
    {
        var data = new TemporaryDirectory();
        data.Write("millrace.json", Encoding.UTF8.GetBytes(settings));
        var service = new Service(data, MillraceProcess.Start([.. Arguments(data), .. arguments], environment));
        try
        {
            await service.WaitUntilReadyAsync();
            return service;
        }
        catch
        {
            await service.DisposeAsync();
            throw;
        }
    }

    public async Task<HttpResponseMessage> ConvertAsync(
        byte[] image, string query = "width=100&format=webp", string tenant = "open")
    {
        using var request = new HttpRequestMessage(HttpMethod.Post, $"/v1/images:convert?{query}")
        {
            Content = new ByteArrayContent(image),
        };
        request.Content.Headers.ContentType = new MediaTypeHeaderValue("application/octet-stream");
        request.Headers.ExpectContinue = true;
        request.Headers.Add("Millrace-Tenant", tenant);
        return await Client.SendAsync(request, Cancel);
    }

    /// <summary>Converts an image, asserts success and returns the result.</summary>
    public async Task<byte[]> ConvertToBytesAsync(byte[] image, string query = "width=100&format=webp")
    {
        using var response = await ConvertAsync(image, query);
        var bytes = await response.Content.ReadAsByteArrayAsync(Cancel);
        Assert.True(response.IsSuccessStatusCode, Encoding.UTF8.GetString(bytes));
        return bytes;
    }

    /// <summary>Converts an image, asserts failure and returns the HTTP status and error code.</summary>
    public async Task<(int Status, string Code)> GetProblemAsync(
        byte[] image, string query = "width=100&format=webp", string tenant = "open")
    {
        using var response = await ConvertAsync(image, query, tenant);
        Assert.Equal("application/problem+json", response.Content.Headers.ContentType?.MediaType);
        using var problem = JsonDocument.Parse(await response.Content.ReadAsStringAsync(Cancel));
        Assert.NotEmpty(problem.RootElement.GetProperty("detail").GetString()!);
        var type = problem.RootElement.GetProperty("type").GetString()!;
        return ((int)response.StatusCode, type["urn:millrace:problem:".Length..]);
    }

    /// <summary>
    /// Waits until all kernels are warm and returns their process IDs. From then on, kernels use CPU time only for
    /// conversions, and their number changes only if one crashes.
    /// </summary>
    public async Task<IReadOnlyList<int>> WarmKernelsAsync(int? kernels = null)
    {
        // By default, the pool has one kernel per CPU plus one. It also has a spare kernel and a quarantine kernel.
        var count = (kernels ?? (Environment.ProcessorCount + 1)) + 2;
        var all = $"millrace_worker_kernels{{otel_scope_name=\"Millrace.Worker\"}} {count}";
        await Wait.UntilAsync(
            async () => (await Client.GetStringAsync("/metrics", Cancel)).Split('\n').Contains(all),
            "all kernels are warm");
        return Process.GetKernels();
    }

    public async Task<TcpClient> ConnectAsync()
    {
        var connection = new TcpClient();
        await connection.ConnectAsync(Address.Host, Address.Port, Cancel);
        return connection;
    }

    public async ValueTask DisposeAsync()
    {
        Client?.Dispose();
        await Process.DisposeAsync();
        _data.Dispose();
    }

    /// <summary>Kills the process with SIGKILL and starts a new one on the same data directory.</summary>
    public async Task KillAndRestartAsync(params (string Name, string Value)[] environment)
    {
        await Process.DisposeAsync();
        Client.Dispose();
        Process = MillraceProcess.Start(Arguments(_data), environment);
        await WaitUntilReadyAsync();
    }

    /// <summary>Waits until a server is ready, and returns a client without an API key.</summary>
    public static async Task<HttpClient> ConnectAsync(MillraceProcess server)
    {
        await Wait.UntilAsync(
            () => server.HasExited || server.OutputText.EndsWith('\n'),
            "the server is ready");
        var match = ReadyLine().Match(server.OutputText);
        Assert.True(match.Success, $"Unexpected output: {server.OutputText} {server.Errors}");
        server.GetKernels();
        return new HttpClient { BaseAddress = new Uri(match.Groups[1].Value), Timeout = Wait.DefaultTimeout };
    }

    private async Task WaitUntilReadyAsync() => Client = await ConnectAsync(Process);

    [GeneratedRegex(@"^millrace is ready: curl .* '(http://127\.0\.0\.1:\d+)/v1/images:convert")]
    private static partial Regex ReadyLine();
}
