using System.Globalization;
using System.Net;
using System.Net.WebSockets;
using System.Text;
using Millrace.Core.Tickets;
using Millrace.Core.WorkerProtocol;
using Millrace.Imaging.Conversions;
using Millrace.Imaging.Formats;
using Millrace.Imaging.KernelProtocol;

namespace Millrace.Edge.Tests.Dispatch;

/// <summary>
/// A fake worker that speaks the worker protocol to an edge, using a WebSocket session and HTTP requests.
/// </summary>
internal sealed class FakeWorker : IDisposable
{
    private readonly ClientWebSocket _socket = new();
    private readonly HttpClient _client;

    private FakeWorker(Uri edge, WorkerIdentity identity, string secret)
    {
        Identity = identity;
        _client = new HttpClient { BaseAddress = edge, Timeout = EdgeServer.WaitTimeout };
        _client.DefaultRequestHeaders.Authorization = new("Bearer", secret);
        _client.DefaultRequestHeaders.Add(WorkerProtocolHttp.Worker, identity.Instance.ToString("N"));
        _socket.Options.SetRequestHeader("Authorization", "Bearer " + secret);
    }

    public WorkerIdentity Identity { get; }

    public HttpClient Client => _client;

    /// <summary>
    /// The query string that is appended to every worker protocol request, including the leading question mark.
    /// </summary>
    public string Query { get; private init; } = "";

    public WebSocket Socket => _socket;

    /// <summary>Creates a worker without opening a session.</summary>
    public static FakeWorker Create(
        DispatchServer edge, int number, string name = "w", string secret = DispatchServer.Secret,
        string build = DispatchServer.Build, string query = "") =>
        new(edge.Internal, new WorkerIdentity(name, new Guid(number, 0, 0, new byte[8]), build, 2), secret)
        {
            Query = query,
        };

    /// <summary>Creates a worker, opens a session and waits for the welcome message.</summary>
    public static async Task<FakeWorker> JoinAsync(
        DispatchServer edge, int number, string name = "w", string build = DispatchServer.Build, string query = "")
    {
        var worker = Create(edge, number, name, build: build, query: query);
        await worker.ConnectAsync();
        await worker.SendMessageAsync(SessionMessages.FormatHello(worker.Identity));
        Assert.NotNull(SessionMessages.ParseWelcome(await worker.ReceiveMessageAsync()));
        return worker;
    }

    public Task ConnectAsync() => _socket.ConnectAsync(
        new UriBuilder(
            _client.BaseAddress!)
        { Scheme = "ws", Path = WorkerProtocolHttp.SessionPath, Query = Query }.Uri,
        Cancel);

    public Task SendMessageAsync(string text) =>
        _socket.SendAsync(Encoding.UTF8.GetBytes(text), WebSocketMessageType.Text, endOfMessage: true, Cancel);

    /// <summary>Receives the next session message, or an empty string if the session was closed.</summary>
    public async Task<string> ReceiveMessageAsync()
    {
        var buffer = new byte[SessionMessages.LengthMax];
        var part = await _socket.ReceiveAsync(buffer, Cancel).WaitAsync(EdgeServer.WaitTimeout, Cancel);
        return Encoding.UTF8.GetString(buffer, 0, part.Count);
    }

    public Task<HttpResponseMessage> FetchAsync(Ticket ticket)
    {
        var request = new HttpRequestMessage(
            HttpMethod.Get, WorkerProtocolHttp.SourcePath + ticket.Id.ToString("N") + Query);
        var attempt = ticket.Attempt.ToString(CultureInfo.InvariantCulture) + (ticket.Hedge ? "h" : "");
        request.Headers.Add(WorkerProtocolHttp.Attempt, attempt);
        return _client.SendAsync(request, Cancel);
    }

    public Task<HttpResponseMessage> ReleaseClaimAsync(Ticket ticket) =>
        _client.DeleteAsync(WorkerProtocolHttp.SourcePath + ticket.Id.ToString("N") + Query, Cancel);

    public Task NotifyStartedAsync(Ticket ticket) => SendMessageAsync(SessionMessages.FormatStarted(ticket.Id));

    public Task<HttpResponseMessage> DeliverAsync(Ticket ticket, byte[]? image = null) =>
        PostAsync(ticket, Reply(image ?? "an image"u8.ToArray()));

    public Task<HttpResponseMessage> FailAsync(Ticket ticket, ConversionFailure failure, int attempts = 1) =>
        PostAsync(ticket, Reply(failure), attempts);

    public Task<HttpResponseMessage> PostAsync(Ticket ticket, byte[] body, int attempts = 1)
    {
        var request = new HttpRequestMessage(
            HttpMethod.Post, WorkerProtocolHttp.ResultPath + ticket.Id.ToString("N") + Query)
        {
            Content = new ByteArrayContent(body),
        };
        request.Headers.Add(WorkerProtocolHttp.Converted, $"20000,{attempts}");
        return _client.SendAsync(request, Cancel);
    }

    /// <summary>Fetches a ticket's source image and asserts that the claim is granted.</summary>
    public async Task<byte[]> ClaimAsync(Ticket ticket)
    {
        using var response = await FetchAsync(ticket);
        Assert.Equal(HttpStatusCode.OK, response.StatusCode);
        return await response.Content.ReadAsByteArrayAsync(Cancel);
    }

    /// <summary>Claims a ticket, reports that the conversion has started, and then simulates a crash.</summary>
    public async Task CrashDuringAsync(Ticket ticket)
    {
        await ClaimAsync(ticket);
        await NotifyStartedAsync(ticket);
        // The edge receives the started message before it sees the connection close.
        Crash();
    }

    /// <summary>Simulates a crash by aborting the session without a close handshake.</summary>
    public void Crash() => _socket.Abort();

    public static byte[] Reply(byte[] image)
    {
        var header = new KernelReplyHeader(
            1, 0, 0, image.Length, ImageFormat.Webp, 20, 15, 1, new ImageHeader(ImageFormat.Png, 40, 30));
        return Join(header, image);
    }

    public static byte[] Reply(ConversionFailure failure)
    {
        var text = "The reason."u8.ToArray();
        return Join(new KernelReplyHeader(1, (int)failure, text.Length, 0, ImageFormat.Webp, 0, 0, 0, null), text);
    }

    public void Dispose()
    {
        _socket.Dispose();
        _client.Dispose();
    }

    private static byte[] Join(KernelReplyHeader header, byte[] body)
    {
        var bytes = new byte[KernelFrames.ReplyHeaderBytes + body.Length];
        header.Write(bytes);
        body.CopyTo(bytes, KernelFrames.ReplyHeaderBytes);
        return bytes;
    }
}
