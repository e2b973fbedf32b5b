using System.Text;
using System.Text.Json.Nodes;
using Millrace.Testing;
using Millrace.Testing.Servers;

namespace Millrace.Commands.Tests.Admin;

/// <summary>A server with API keys, shared by the tests of a class.</summary>
public sealed class ManagedServer : IAsyncLifetime
{
    private Service _service = null!;

    internal TemporaryDirectory Data => _service.Data;

    /// <summary>The public URL.</summary>
    public string Url => _service.Address.GetLeftPart(UriPartial.Authority);

    /// <summary>A client for <c>/admin/v1/</c>, with which tests check what the commands did.</summary>
    public HttpClient Admin { get; } = new();

    public async ValueTask InitializeAsync()
    {
        _service = await Service.StartWithKeysAsync("""{ "Metering": { "BatchInterval": "1s" } }""");
        Admin.BaseAddress = new Uri(File.ReadAllText(Data["management.url"]).Trim() + "/admin/v1/");
        Admin.DefaultRequestHeaders.Authorization = new("Bearer", File.ReadAllText(Data["operator.secret"]).Trim());
    }

    public ValueTask DisposeAsync()
    {
        Admin.Dispose();
        return _service.DisposeAsync();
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
}
