using System.Net.Http.Headers;
using System.Net.Sockets;
using System.Text;
using System.Text.Json;

namespace Millrace.Testing.Servers;

/// <summary>
/// A server on a free port, with its own data directory and settings. It runs in the test's process, unless it is a
/// <see cref="ServiceProcess"/>.
/// </summary>
internal abstract class Service : IAsyncDisposable
{
    protected Service(string settings) => Data.Write("millrace.json", Encoding.UTF8.GetBytes(settings));

    public TemporaryDirectory Data { get; } = new();

    public HttpClient Client { get; protected set; } = null!;

    public Uri Address => Client.BaseAddress!;

    public static Task<Service> StartAsync(string settings = "{}") => StartAsync([], settings);

    /// <summary>Starts an open server. The arguments can be --images, --dialect and --kernels.</summary>
    public static Task<Service> StartAsync(IReadOnlyList<string> arguments, string settings = "{}") =>
        WaitUntilReadyAsync<Service>(new EmbeddedService(arguments, settings, isOpen: true));

    /// <summary>Starts a server that requires API keys, and has an admin API and one kernel.</summary>
    public static Task<Service> StartWithKeysAsync(string settings) =>
        WaitUntilReadyAsync<Service>(new EmbeddedService(["--kernels", "1"], settings, isOpen: false));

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

    public async Task<TcpClient> ConnectAsync()
    {
        var connection = new TcpClient();
        await connection.ConnectAsync(Address.Host, Address.Port, Cancel);
        return connection;
    }

    public async ValueTask DisposeAsync()
    {
        Client?.Dispose();
        await StopAsync();
        Data.Dispose();
    }

    protected static async Task<T> WaitUntilReadyAsync<T>(T service) where T : Service
    {
        try
        {
            service.Client = await service.CreateClientAsync();
            return service;
        }
        catch
        {
            await service.DisposeAsync();
            throw;
        }
    }

    /// <summary>Waits until the server is ready, and returns a client without an API key.</summary>
    protected abstract Task<HttpClient> CreateClientAsync();

    protected abstract ValueTask StopAsync();
}
