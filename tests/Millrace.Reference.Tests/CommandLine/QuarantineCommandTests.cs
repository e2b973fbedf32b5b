using Microsoft.AspNetCore.Http;
using Millrace.Engines;
using Millrace.Help;

namespace Millrace.Reference.Tests.CommandLine;

/// <summary>Tests which API <c>millrace quarantine</c> calls.</summary>
public sealed class QuarantineCommandTests : IAsyncLifetime
{
    private readonly DirectoryInfo _data = Directory.CreateTempSubdirectory("millrace-quarantine-");
    private readonly List<string> _requests = [];
    private StubServer _server = null!;

    private string SecretPath => Path.Combine(_data.FullName, "operator.secret");

    public async ValueTask InitializeAsync()
    {
        _server = await StubServer.StartAsync(RespondAsync);
        File.WriteAllText(SecretPath, new string('s', 32));
        File.WriteAllText(Path.Combine(_data.FullName, "operator.url"), _server.Address);
    }

    public async ValueTask DisposeAsync()
    {
        await _server.DisposeAsync();
        _data.Delete(recursive: true);
    }

    [Theory]
    [InlineData("quarantine list --management URL --token-file SECRET", "GET /admin/v1/quarantine")]
    [InlineData("quarantine release a-b --management URL --token-file SECRET", "POST /admin/v1/quarantine/a-b:release")]
    [InlineData("quarantine list --edge URL --secret-file SECRET", "GET /internal/v1/poison")]
    [InlineData("quarantine list --strikes --data DATA", "GET /internal/v1/poison")]
    [InlineData("quarantine release --strikes a-b --data DATA --operator me", "DELETE /internal/v1/poison/a/b me")]
    public async Task Command_CallsTheSelectedApi(string line, string request)
    {
        Assert.Equal(0, await RunAsync(line));
        Assert.Equal(request, Assert.Single(_requests));
    }

    [Theory]
    [InlineData("quarantine list --edge URL --secret-file SECRET --management URL")]
    [InlineData("quarantine list --edge URL --secret-file SECRET --data DATA")]
    [InlineData("quarantine list --strikes --data DATA --json")]
    [InlineData("quarantine list --strikes --data DATA --limit=5")]
    [InlineData("quarantine list --management URL --token-file SECRET --secret-file SECRET")]
    [InlineData("quarantine release a-b --management URL --token-file SECRET --operator me")]
    public async Task Command_WithOptionsOfBothApis_SendsNothing(string line)
    {
        Assert.Equal(2, await RunAsync(line));
        Assert.Empty(_requests);
    }

    private Task<int> RunAsync(string line)
    {
        var parsed = MillraceCommand.Parse([.. line.Split(' ').Select(word => word switch
        {
            "URL" => _server.Address,
            "SECRET" => SecretPath,
            "DATA" => _data.FullName,
            _ => word,
        })]);
        Assert.Empty(UsageErrors.Find(parsed));
        return parsed.InvokeAsync(new() { ProcessTerminationTimeout = null }, TestContext.Current.CancellationToken);
    }

    private Task RespondAsync(HttpContext context)
    {
        var request = context.Request;
        var path = Uri.UnescapeDataString(request.Path.Value!);
        _requests.Add($"{request.Method} {path} {request.Headers["Millrace-Operator"]}".TrimEnd());
        context.Response.ContentType = "application/json";
        var isManagement = request.Path.StartsWithSegments("/admin", StringComparison.Ordinal);
        return context.Response.WriteAsync(isManagement ? """{"items":[]}""" : "[]", context.RequestAborted);
    }
}
