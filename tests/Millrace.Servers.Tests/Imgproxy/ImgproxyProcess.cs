using Millrace.Testing;

namespace Millrace.Servers.Tests.Imgproxy;

/// <summary>A server that was started through the <c>imgproxy</c> executable.</summary>
internal sealed class ImgproxyProcess : IAsyncDisposable
{
    private readonly TemporaryDirectory _temporary;
    private readonly HttpClient _client = new() { Timeout = Wait.DefaultTimeout };

    private ImgproxyProcess(TemporaryDirectory temporary, MillraceProcess process) =>
        (_temporary, Process) = (temporary, process);

    public MillraceProcess Process { get; }

    public Uri Address => _client.BaseAddress!;

    /// <summary>The entries that the server has created in its temporary directory.</summary>
    public string[] TemporaryEntries => Directory.GetDirectories(_temporary.Path, "millrace-*");

    private static string Executable => Path.Combine(Path.GetDirectoryName(TestFiles.Executable)!, "imgproxy");

    /// <summary>Starts a server and waits until it is ready.</summary>
    /// <param name="environment">Lines of the form NAME=VALUE.</param>
    public static async Task<ImgproxyProcess> StartAsync(string environment, params string[] arguments)
    {
        var temporary = new TemporaryDirectory();
        var process = MillraceProcess.Start(Executable, arguments, Parse($"TMPDIR={temporary.Path}\n{environment}"));
        var server = new ImgproxyProcess(temporary, process);
        try
        {
            await process.WaitUntilReadyAsync();
            if (Uri.TryCreate(process.OutputText.Split(' ')[^1].Trim(), UriKind.Absolute, out var address))
                server._client.BaseAddress = new Uri($"http://127.0.0.1:{address.Port}");
            return server;
        }
        catch
        {
            await server.DisposeAsync();
            throw;
        }
    }

    /// <summary>Runs the executable to completion.</summary>
    public static async Task<(int ExitCode, string Output, string Errors)> RunAsync(
        string environment, params string[] arguments)
    {
        await using var process = MillraceProcess.Start(Executable, arguments, Parse(environment));
        return (await process.WaitForExitAsync(), process.OutputText, process.Errors);
    }

    public static (string Name, string Value)[] Parse(string environment) =>
    [
        .. environment.Split('\n', StringSplitOptions.RemoveEmptyEntries)
            .Select(line => line.Split('=', 2)).Select(parts => (parts[0], parts[1])),
    ];

    public Task<Reply> GetAsync(string url, params (string Name, string Value)[] headers) =>
        SendAsync(HttpMethod.Get, url, headers);

    public async Task<Reply> SendAsync(HttpMethod method, string url, params (string Name, string Value)[] headers)
    {
        var cancel = TestContext.Current.CancellationToken;
        using var request = new HttpRequestMessage(method, url);
        foreach (var (name, value) in headers) request.Headers.TryAddWithoutValidation(name, value);
        using var response = await _client.SendAsync(request, cancel);
        var received = response.Headers.NonValidated.Concat(response.Content.Headers.NonValidated)
            .ToDictionary(header => header.Key, header => header.Value.ToString(), StringComparer.OrdinalIgnoreCase);
        return new((int)response.StatusCode, received, await response.Content.ReadAsByteArrayAsync(cancel));
    }

    public async ValueTask DisposeAsync()
    {
        _client.Dispose();
        await Process.DisposeAsync();
        _temporary.Dispose();
    }
}
