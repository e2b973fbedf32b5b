using System.Text;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Millrace.Testing;

namespace Millrace.Tests.Admin;

/// <summary>A <c>millrace serve</c> process with API keys, shared by the tests of a class.</summary>
public sealed partial class ManagedServer : IAsyncLifetime, IDisposable
{
    private MillraceProcess? _process;

    internal TemporaryDirectory Data { get; } = new();

    /// <summary>The public URL.</summary>
    public string Url { get; private set; } = "";

    /// <summary>A client for <c>/admin/v1/</c>, with which tests check what the commands did.</summary>
    public HttpClient Admin { get; } = new();

    public async ValueTask InitializeAsync()
    {
        var process = _process = MillraceProcess.Start(
            ["serve", "--urls", "http://127.0.0.1:0", "--data", Data.Path, "--kernels", "1"],
            ("Metering__BatchInterval", "00:00:01"));
        await Wait.UntilAsync(() => process.HasExited || Address().IsMatch(process.OutputText), "the server is ready");
        Assert.False(process.HasExited, process.Errors);
        Url = Address().Match(process.OutputText).Groups[1].Value;
        Admin.BaseAddress = new Uri(File.ReadAllText(Data["management.url"]).Trim() + "/admin/v1/");
        Admin.DefaultRequestHeaders.Authorization = new("Bearer", File.ReadAllText(Data["operator.secret"]).Trim());
    }

    public ValueTask DisposeAsync() => _process?.DisposeAsync() ?? ValueTask.CompletedTask;

    public void Dispose()
    {
        Admin.Dispose();
        Data.Dispose();
    }

    /// <summary>Runs a command with <c>--data</c>. The arguments are separated by spaces.</summary>
    public async Task<(int Code, string Output, string Errors)> TryRunAsync(string line)
    {
        var (code, output, errors) = await MillraceProcess.RunAsync([.. line.Split(' '), "--data", Data.Path]);
        return (code, Encoding.UTF8.GetString(output), errors);
    }

    /// <summary>Runs a command that must succeed, and returns its output.</summary>
    public async Task<string> RunAsync(string line)
    {
        var (code, output, errors) = await TryRunAsync(line);
        Assert.True(code == 0, $"{line}: {errors}");
        return output;
    }

    public async Task<JsonNode> RunJsonAsync(string line) => JsonNode.Parse(await RunAsync(line + " --json"))!;

    public async Task<JsonNode> GetAsync(string path) =>
        JsonNode.Parse(await Admin.GetStringAsync(path, TestContext.Current.CancellationToken))!;

    [GeneratedRegex(@"(http://127\.0\.0\.1:\d+)/v1/")]
    private static partial Regex Address();
}
