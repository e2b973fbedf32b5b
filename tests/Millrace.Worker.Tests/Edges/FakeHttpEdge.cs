using System.Collections.Concurrent;
using System.Net.Security;
using System.Net.WebSockets;
using System.Text;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Https;
using Millrace.Core.Poison;
using Millrace.Core.WorkerProtocol;
using Millrace.Engines;
using Millrace.Testing;

namespace Millrace.Worker.Tests.Edges;

/// <summary>A fake edge that serves the worker protocol over HTTP, with responses configured by the test.</summary>
internal sealed class FakeHttpEdge : StubServer
{
    public const string Secret = "0123456789abcdef";

    private WebSocket? _session;

    private FakeHttpEdge(TestAuthority? authority)
        : base(configure: listener => UseMutualTls(listener, authority))
    {
        App.UseWebSockets();
        App.Use(CheckAsync);
        App.Map(WorkerProtocolHttp.SessionPath, SessionAsync);
        App.MapGet(WorkerProtocolHttp.SourcePath + "{id}", context => OnFetch(context));
        App.MapDelete(WorkerProtocolHttp.SourcePath + "{id}", HandleReleaseClaimAsync);
        App.MapPost(WorkerProtocolHttp.ResultPath + "{id}", ResultAsync);
        App.MapPost(WorkerProtocolHttp.StrikesPath, StrikesAsync);
    }

    /// <summary>Handles a fetch. By default, grants the claim and returns three bytes without a watermark.</summary>
    public Func<HttpContext, Task> OnFetch { get; set; } = context => GrantAsync(context, [1, 2, 3], []);

    /// <summary>Welcome messages are sent when this task has completed.</summary>
    public Task WelcomeGate { get; set; } = Task.CompletedTask;

    public int ResultStatus { get; set; } = StatusCodes.Status204NoContent;

    /// <summary>The status code for a request that releases a claim, or null to never respond.</summary>
    public int? ReleaseClaimStatus { get; set; } = StatusCodes.Status204NoContent;

    /// <summary>The status code for a strike report, or null to never respond.</summary>
    public int? StrikesStatus { get; set; } = StatusCodes.Status204NoContent;

    /// <summary>The strikes of all reports, in order of arrival.</summary>
    public ConcurrentQueue<Strike> Strikes { get; } = [];

    public ConcurrentQueue<WorkerIdentity> Hellos { get; } = [];

    public ConcurrentQueue<(string Path, string? Header, byte[] Body)> Results { get; } = [];

    /// <summary>The session messages received after the hello message.</summary>
    public System.Threading.Channels.Channel<string> Messages { get; } =
        System.Threading.Channels.Channel.CreateUnbounded<string>();

    /// <summary>Receives one item for each session that ends.</summary>
    public System.Threading.Channels.Channel<bool> ClosedSessions { get; } =
        System.Threading.Channels.Channel.CreateUnbounded<bool>();

    /// <summary>Receives the request path of each released claim.</summary>
    public System.Threading.Channels.Channel<string> ReleasedClaims { get; } =
        System.Threading.Channels.Channel.CreateUnbounded<string>();

    public static Task<FakeHttpEdge> StartAsync(TestAuthority? authority = null) =>
        ListenAsync(new FakeHttpEdge(authority));

    public static async Task GrantAsync(HttpContext context, byte[] source, byte[] watermark)
    {
        context.Response.Headers[WorkerProtocolHttp.SourceBytes] = $"{source.Length}";
        context.Response.Headers[WorkerProtocolHttp.RemainingMs] = "1500";
        context.Response.ContentLength = source.Length + watermark.Length;
        await context.Response.Body.WriteAsync(source);
        await context.Response.Body.WriteAsync(watermark);
    }

    public Task SendMessageAsync(string message) => _session!.SendAsync(
        Encoding.UTF8.GetBytes(message), WebSocketMessageType.Text, true, CancellationToken.None);

    /// <summary>Aborts the session without a close handshake.</summary>
    public void Drop() => _session!.Abort();

    private static void UseMutualTls(ListenOptions listener, TestAuthority? authority)
    {
        if (authority is null) return;
        var tls = new SslServerAuthenticationOptions
        {
            ServerCertificateContext = authority.CreateContext("edge"),
            ClientCertificateRequired = true,
            CertificateChainPolicy = authority.CreatePolicy(),
        };
        listener.UseHttps(new TlsHandshakeCallbackOptions { OnConnection = _ => new(tls) });
    }

    private static Task CheckAsync(HttpContext context, RequestDelegate next)
    {
        if (context.Request.Headers.Authorization == "Bearer " + Secret) return next(context);
        context.Response.StatusCode = StatusCodes.Status401Unauthorized;
        return Task.CompletedTask;
    }

    private async Task SessionAsync(HttpContext context)
    {
        using var socket = await context.WebSockets.AcceptWebSocketAsync();
        var hello = SessionMessages.ParseHello((await ReceiveAsync(socket))!)!;
        Hellos.Enqueue(hello);
        await WelcomeGate;
        _session = socket;
        await SendMessageAsync(SessionMessages.FormatWelcome(DateTimeOffset.UnixEpoch.AddYears(50)));
        while (await ReceiveAsync(socket) is { } text) Messages.Writer.TryWrite(text);
        ClosedSessions.Writer.TryWrite(true);
    }

    private static async Task<string?> ReceiveAsync(WebSocket socket)
    {
        var buffer = new byte[4096];
        try
        {
            var part = await socket.ReceiveAsync(buffer.AsMemory(), CancellationToken.None);
            var isClose = part.MessageType == WebSocketMessageType.Close;
            return isClose ? null : Encoding.UTF8.GetString(buffer, 0, part.Count);
        }
        catch (Exception exception) when (exception is WebSocketException or OperationCanceledException)
        {
            return null;
        }
    }

    private Task HandleReleaseClaimAsync(HttpContext context)
    {
        ReleasedClaims.Writer.TryWrite(context.Request.Path);
        if (ReleaseClaimStatus is not { } status)
            return Task.Delay(Timeout.InfiniteTimeSpan, TimeProvider.System, context.RequestAborted);
        context.Response.StatusCode = status;
        return Task.CompletedTask;
    }

    private async Task StrikesAsync(HttpContext context)
    {
        using var body = new MemoryStream();
        await context.Request.Body.CopyToAsync(body);
        foreach (var strike in StrikeReport.Read(body.ToArray()) ?? []) Strikes.Enqueue(strike);
        if (StrikesStatus is { } status) context.Response.StatusCode = status;
        else await Task.Delay(Timeout.InfiniteTimeSpan, TimeProvider.System, context.RequestAborted);
    }

    private async Task ResultAsync(HttpContext context)
    {
        using var body = new MemoryStream();
        await context.Request.Body.CopyToAsync(body);
        Results.Enqueue((context.Request.Path, context.Request.Headers[WorkerProtocolHttp.Converted], body.ToArray()));
        context.Response.StatusCode = ResultStatus;
    }
}
