using System.Text.Json.Nodes;
using System.Threading.Channels;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Millrace.Core.Api;
using Millrace.Engines;
using Millrace.Testing;

namespace Millrace.WebConsole.Tests.Tenants;

/// <summary>
/// The only region of a management service. Its trash is empty, and each request for an erasure waits until the test
/// responds to it.
/// </summary>
internal sealed class ScriptedEdge : StubServer
{
    private readonly TemporaryDirectory _data = new();
    private readonly Channel<Call> _calls = Channel.CreateUnbounded<Call>();

    private ScriptedEdge()
    {
        App.MapGet("/v1/originals:trash", () => new TrashPageDto([], null, 0, 0, 0));
        App.MapPost("/v1/originals:erase", async (JsonObject body, CancellationToken aborted) =>
        {
            var call = new Call((string?)body["cursor"], new(TaskCreationOptions.RunContinuationsAsynchronously));
            await _calls.Writer.WriteAsync(call, aborted);
            return await call.Response.Task.WaitAsync(aborted);
        });
    }

    /// <summary>The service that serves the console.</summary>
    public ConsoleServer Management { get; private set; } = null!;

    /// <summary>A tenant's API key.</summary>
    public string Key { get; private set; } = "";

    public static async Task<ScriptedEdge> StartAsync()
    {
        var edge = await ListenAsync(new ScriptedEdge());
        edge._data.Write("operator.secret", "the-token-of-the-owner"u8.ToArray());
        var management = edge.Management = await ConsoleServer.ManageAsync(
            edge._data.Path, ("AWS_ACCESS_KEY_ID", "test"), ("AWS_SECRET_ACCESS_KEY", "test"),
            ("AWS_EC2_METADATA_DISABLED", "true"));
        var plan = await File.ReadAllTextAsync(Path.Combine(TestFiles.Root, "packaging/region/standard.json"), Cancel);
        await management.AdminAsync(HttpMethod.Put, "admin/v1/plans/standard", JsonNode.Parse(plan));
        var store = new { endpoint = edge.Address, bucket = "millrace", pathStyle = true };
        var region = new { name = "eu", url = edge.Address, store };
        await management.AdminAsync(HttpMethod.Post, "admin/v1/regions", region);
        edge.Key = (await management.CreateTenantAsync("Scripted")).Key;
        return edge;
    }

    /// <summary>Waits for the next request, asserts its cursor, and responds to it.</summary>
    public async Task RespondAsync(string? cursor, int status, object body)
    {
        var call = await _calls.Reader.ReadAsync(Cancel).AsTask().WaitAsync(TimeSpan.FromMinutes(1), Cancel);
        call.Response.SetResult(Results.Json(body, statusCode: status));
        Assert.Equal(cursor, call.Cursor);
    }

    public override async ValueTask DisposeAsync()
    {
        await Management.DisposeAsync();
        _data.Dispose();
        await base.DisposeAsync();
    }

    private sealed record Call(string? Cursor, TaskCompletionSource<IResult> Response);
}
