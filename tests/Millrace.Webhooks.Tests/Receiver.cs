using System.Collections.Concurrent;
using System.Threading.Channels;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Millrace.Engines;
using Millrace.Testing;

namespace Millrace.Webhooks.Tests;

/// <summary>A webhook receiver on a free loopback port that records every request.</summary>
internal sealed class Receiver : StubServer
{
    private readonly Channel<ReceivedWebhook> _heard = Channel.CreateUnbounded<ReceivedWebhook>();

    private Receiver(RequestDelegate respond) => App.Run(async context =>
    {
        await RecordAsync(context);
        await respond(context);
    });

    public string Url => Address + "/hook";

    /// <summary>All requests received so far.</summary>
    public ConcurrentQueue<ReceivedWebhook> All { get; } = [];

    /// <summary>
    /// Starts a receiver that responds with the given statuses in order and then repeats the last one.
    /// </summary>
    public static Task<Receiver> StartAsync(params int[] statuses)
    {
        var next = -1;
        return StartAsync(context =>
        {
            context.Response.StatusCode = statuses[Math.Min(Interlocked.Increment(ref next), statuses.Length - 1)];
            return Task.CompletedTask;
        });
    }

    public static Task<Receiver> StartAsync(RequestDelegate respond) => ListenAsync(new Receiver(respond));

    /// <summary>Waits for the next request.</summary>
    public Task<ReceivedWebhook> NextAsync() =>
        _heard.Reader.ReadAsync(TestContext.Current.CancellationToken).AsTask().Within();

    private async Task RecordAsync(HttpContext context)
    {
        using var body = new MemoryStream();
        await context.Request.Body.CopyToAsync(body, context.RequestAborted);
        var heard = new ReceivedWebhook(
            context.Request.Method, context.Request.Path + context.Request.QueryString,
            context.Request.Headers.ToDictionary(each => each.Key.ToLowerInvariant(), each => each.Value.ToString()),
            body.ToArray());
        All.Enqueue(heard);
        _heard.Writer.TryWrite(heard);
    }
}

/// <summary>A request that a <see cref="Receiver"/> received.</summary>
internal sealed record ReceivedWebhook(string Method, string Path, Dictionary<string, string> Headers, byte[] Body)
{
    public string Id => Headers["webhook-id"];
}
