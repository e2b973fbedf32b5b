using System.Net;
using System.Net.Http.Headers;
using System.Text;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Millrace.Engines;

namespace Millrace.Ledger.Tests.Dynamo;

/// <summary>
/// A fault-injecting proxy for the DynamoDB API. A test rule decides whether each request is forwarded, partially
/// forwarded or handled by the proxy.
/// </summary>
internal sealed class DynamoProxy : StubServer
{
    private const string Prefix = "DynamoDB_20120810.";

    private readonly HttpClient _client = new(new SocketsHttpHandler { UseProxy = false });
    private readonly Uri _target;
    private readonly Func<ProxiedCall, Task> _rule;
    private readonly Lock _lock = new();
    private readonly List<(string Name, JsonObject Body)> _seen = [];
    private readonly Dictionary<string, int> _tries = [];

    private DynamoProxy(Uri target, Func<ProxiedCall, Task> rule)
    {
        (_target, _rule) = (target, rule);
        App.Run(HandleAsync);
    }

    /// <summary>Operation name and body of each request received.</summary>
    public IReadOnlyList<(string Name, JsonObject Body)> Seen
    {
        get
        {
            lock (_lock) return [.. _seen];
        }
    }

    /// <summary>Starts a proxy.</summary>
    /// <param name="target">URL of the upstream store.</param>
    /// <param name="rule">Handles each request.</param>
    public static Task<DynamoProxy> OpenAsync(Uri target, Func<ProxiedCall, Task> rule) =>
        ListenAsync(new DynamoProxy(target, rule));

    public int Count(string name) => Seen.Count(call => call.Name == name);

    /// <summary>Forwards a request with the given body and returns the upstream response.</summary>
    public async Task<(int Status, string Body)> ForwardAsync(HttpContext context, JsonObject body)
    {
        using var request = new HttpRequestMessage(HttpMethod.Post, _target)
        {
            Content = new ByteArrayContent(Encoding.UTF8.GetBytes(body.ToJsonString())),
        };
        request.Content.Headers.ContentType = MediaTypeHeaderValue.Parse(context.Request.ContentType!);
        foreach (var (name, values) in context.Request.Headers)
        {
            if (name.StartsWith("X-Amz-", StringComparison.OrdinalIgnoreCase) || name == "Authorization")
                request.Headers.TryAddWithoutValidation(name, values.ToArray());
        }
        using var answer = await _client.SendAsync(request);
        return ((int)answer.StatusCode, await answer.Content.ReadAsStringAsync());
    }

    public override ValueTask DisposeAsync()
    {
        _client.Dispose();
        return base.DisposeAsync();
    }

    private async Task HandleAsync(HttpContext context)
    {
        using var reader = new StreamReader(context.Request.Body);
        var body = JsonNode.Parse(await reader.ReadToEndAsync())!.AsObject();
        var name = context.Request.Headers["X-Amz-Target"].ToString()[Prefix.Length..];
        var call = new ProxiedCall(this, context, name, body, RecordRequest(name, body));
        try
        {
            await _rule(call);
        }
        catch (HttpRequestException)
        {
            context.Response.StatusCode = (int)HttpStatusCode.BadGateway;
        }
    }

    // Records a request and returns the number of times it has been received, including this time.
    private int RecordRequest(string name, JsonObject body)
    {
        lock (_lock)
        {
            _seen.Add((name, (JsonObject)body.DeepClone()));
            var key = name + body.ToJsonString();
            return _tries[key] = _tries.GetValueOrDefault(key) + 1;
        }
    }
}

/// <summary>A request received by the proxy, with methods that forward it or inject a fault.</summary>
/// <param name="Name">DynamoDB operation name.</param>
/// <param name="Try">Attempt number, starting at 1. Only requests with the same operation and body are counted.</param>
internal sealed record ProxiedCall(DynamoProxy Proxy, HttpContext Context, string Name, JsonObject Body, int Try)
{
    public bool IsWrite => Name is "BatchWriteItem" or "PutItem";

    /// <summary>Forwards the request and returns the upstream response.</summary>
    public async Task RelayAsync()
    {
        var (status, body) = await Proxy.ForwardAsync(Context, Body);
        await RespondAsync(status, body);
    }

    /// <summary>Forwards the request, then drops the connection without responding.</summary>
    public async Task RelayAndAbortAsync()
    {
        await Proxy.ForwardAsync(Context, Body);
        Context.Abort();
    }

    /// <summary>Responds with a DynamoDB error.</summary>
    public Task FailAsync(int status, string code) => RespondAsync(
        status, $$"""{"__type":"com.amazonaws.dynamodb.v20120810#{{code}}","message":"injected failure"}""");

    /// <summary>Forwards some items of a batch and reports the others as unprocessed.</summary>
    /// <param name="takes">Returns whether the item at an index is forwarded.</param>
    public async Task RelayPartiallyAsync(Func<int, bool> takes)
    {
        var (table, items) = Body["RequestItems"]!.AsObject().Single();
        var all = items!.AsArray().Select(item => item!.DeepClone()).ToList();
        var taken = all.Where((_, place) => takes(place)).ToArray();
        if (taken.Length > 0)
            await Proxy.ForwardAsync(Context, Request(table, taken));
        var left = Request(table, [.. all.Where((_, place) => !takes(place))])["RequestItems"]!.DeepClone();
        await RespondAsync(200, new JsonObject { ["UnprocessedItems"] = left }.ToJsonString());
    }

    /// <summary>Sends no response until the client aborts the request.</summary>
    public Task HangAsync()
    {
        var ended = new TaskCompletionSource();
        Context.RequestAborted.Register(ended.SetResult);
        return ended.Task;
    }

    private static JsonObject Request(string table, JsonNode[] items) => new()
    {
        ["RequestItems"] = new JsonObject { [table] = new JsonArray([.. items.Select(item => item.DeepClone())]) },
    };

    /// <summary>Responds without forwarding the request.</summary>
    public Task RespondAsync(int status, string body)
    {
        Context.Response.StatusCode = status;
        Context.Response.ContentType = "application/x-amz-json-1.0";
        return Context.Response.WriteAsync(body);
    }
}
