using System.Collections.Concurrent;
using System.Text.Json;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Millrace.Engines;

namespace Millrace.Commands.Tests.Usage;

/// <summary>An HTTP server that records posted usage events and responds as the test specifies.</summary>
internal sealed class EventReceiver : StubServer
{
    private readonly Func<int, string, HttpContext, Task> _respond;
    private int _posts;

    private EventReceiver(Func<int, string, HttpContext, Task> answer)
    {
        _respond = answer;
        App.Run(HandleAsync);
    }

    public string Url => Address + "/events";

    /// <summary>The requests received, with selected headers.</summary>
    public ConcurrentQueue<(string Type, string? Authorization, string? Version, JsonElement Body)> Posts { get; } = [];

    /// <summary>Starts the receiver.</summary>
    /// <param name="answer">Writes the response, given the request number (starting at 1) and the body.</param>
    public static Task<EventReceiver> OpenAsync(Func<int, string, HttpContext, Task> answer) =>
        ListenAsync(new EventReceiver(answer));

    private async Task HandleAsync(HttpContext context)
    {
        using var reader = new StreamReader(context.Request.Body);
        var body = await reader.ReadToEndAsync();
        var headers = context.Request.Headers;
        Posts.Enqueue((context.Request.ContentType!, headers.Authorization, headers["Stripe-Version"],
            JsonElement.Parse(body)));
        await _respond(Interlocked.Increment(ref _posts), body, context);
    }
}
