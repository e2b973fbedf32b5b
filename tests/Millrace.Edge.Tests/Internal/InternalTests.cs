using System.Net;
using System.Net.Sockets;
using System.Net.WebSockets;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using Microsoft.Extensions.Options;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Time.Testing;
using Millrace.Core.Poison;
using Millrace.Core.WorkerProtocol;
using Millrace.Edge.Tests.Dispatch;

namespace Millrace.Edge.Tests.Internal;

public sealed class InternalTests
{
    [Fact]
    public async Task Request_WithWrongSecret_Returns401AndLogsOnce()
    {
        await using var edge = await DispatchServer.StartAsync();
        using var stranger = FakeWorker.Create(edge, 1, secret: "not the secret of the cluster");

        for (var i = 0; i < 3; i++)
        {
            using var answer = await stranger.Client.GetAsync("/internal/v1/status", Cancel);
            Assert.Equal(HttpStatusCode.Unauthorized, answer.StatusCode);
        }
        await Assert.ThrowsAsync<WebSocketException>(stranger.ConnectAsync);

        Assert.Single(edge.Log.All, line => line.Text.StartsWith("3040 ", StringComparison.Ordinal));
        Assert.DoesNotContain(edge.Log.All, line => line.Text.Contains("not the secret", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(DispatchServer.Secret)]
    [InlineData(DispatchServer.SecondSecret)]
    public async Task Request_WithEitherSecret_IsAuthorized(string secret)
    {
        await using var edge = await DispatchServer.StartAsync();
        using var worker = FakeWorker.Create(edge, 1, secret: secret);

        using var answer = await worker.Client.GetAsync("/internal/v1/status", Cancel);

        Assert.Equal(HttpStatusCode.OK, answer.StatusCode);
    }

    [Fact]
    public async Task Listeners_ServeOnlyTheirOwnEndpoints()
    {
        await using var edge = await DispatchServer.StartAsync();
        using var worker = await FakeWorker.JoinAsync(edge, 1);

        using var outside = await edge.Client.GetAsync("/internal/v1/status", Cancel);
        using var inside = await worker.Client.GetAsync("/health/live", Cancel);
        using var convert = await worker.Client.PostAsync(EdgeServer.ConvertPath, FakeImages.Body(), Cancel);

        Assert.Equal(HttpStatusCode.NotFound, outside.StatusCode);
        Assert.Equal(HttpStatusCode.NotFound, inside.StatusCode);
        Assert.Equal(HttpStatusCode.NotFound, convert.StatusCode);
    }

    [Fact]
    public async Task UnknownQuery_FromNewerWorker_IsIgnored()
    {
        await using var edge = await DispatchServer.StartAsync();
        using var worker = await FakeWorker.JoinAsync(edge, 1, query: "?later=1");
        var posting = edge.ConvertAsync();
        var ticket = await edge.Queue.TakeAsync();

        await worker.ClaimAsync(ticket);
        using var givenUp = await worker.ReleaseClaimAsync(ticket);
        await worker.ClaimAsync(ticket);
        using var delivered = await worker.DeliverAsync(ticket);
        using var asked = await worker.Client.GetAsync("/internal/v1/status?later=1", Cancel);

        Assert.Equal(HttpStatusCode.NoContent, givenUp.StatusCode);
        Assert.Equal(HttpStatusCode.NoContent, delivered.StatusCode);
        Assert.Equal(HttpStatusCode.OK, (await posting).StatusCode);
        Assert.Equal(HttpStatusCode.BadRequest, asked.StatusCode);
    }

    [Fact]
    public async Task FetchAndResult_WithoutSession_Return412()
    {
        await using var edge = await DispatchServer.StartAsync();
        using var worker = FakeWorker.Create(edge, 1);
        using var hangUp = new CancellationTokenSource();
        var posting = edge.ConvertAsync(null, hangUp.Token);
        var ticket = await edge.Queue.TakeAsync();

        using var fetched = await worker.FetchAsync(ticket);
        using var delivered = await worker.DeliverAsync(ticket);

        Assert.Equal(HttpStatusCode.PreconditionFailed, fetched.StatusCode);
        Assert.Equal(HttpStatusCode.PreconditionFailed, delivered.StatusCode);
        await hangUp.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => posting);
    }

    [Fact]
    public async Task Fetch_ByTwoWorkersWithSameName_IsGrantedToOne()
    {
        await using var edge = await DispatchServer.StartAsync();
        using var first = await FakeWorker.JoinAsync(edge, 1, "same");
        using var second = await FakeWorker.JoinAsync(edge, 2, "same");
        var posting = edge.ConvertAsync();
        var ticket = await edge.Queue.TakeAsync();

        await first.ClaimAsync(ticket);
        using var taken = await second.FetchAsync(ticket);
        using var givenUp = await first.ReleaseClaimAsync(ticket);
        await second.ClaimAsync(ticket);
        (await second.DeliverAsync(ticket)).Dispose();
        using var answer = await posting;
        using var gone = await first.FetchAsync(ticket);

        Assert.Equal(HttpStatusCode.Conflict, taken.StatusCode);
        Assert.Equal(HttpStatusCode.NoContent, givenUp.StatusCode);
        Assert.Equal(HttpStatusCode.OK, answer.StatusCode);
        Assert.Equal(HttpStatusCode.Gone, gone.StatusCode);
    }

    [Theory]
    [InlineData("")]
    [InlineData("garbage")]
    [InlineData("garbage that is longer than the sixty-four bytes of the header that should stand there")]
    [InlineData("short image")]
    [InlineData("long image")]
    public async Task Result_WhenInvalid_IsRejectedAndRetriedOnAnotherWorker(string kind)
    {
        await using var edge = await DispatchServer.StartAsync();
        using var broken = await FakeWorker.JoinAsync(edge, 1);
        using var sound = await FakeWorker.JoinAsync(edge, 2);
        var body = kind switch
        {
            "short image" => FakeWorker.Reply("an image"u8.ToArray())[..^1],
            "long image" => [.. FakeWorker.Reply("an image"u8.ToArray()), 0],
            _ => Encoding.ASCII.GetBytes(kind),
        };

        var posting = edge.ConvertAsync();
        var ticket = await edge.Queue.TakeAsync();
        await broken.ClaimAsync(ticket);
        using var refused = await broken.PostAsync(ticket, body);
        var again = await edge.Queue.TakeAsync();
        await sound.ClaimAsync(again);
        (await sound.DeliverAsync(again)).Dispose();

        Assert.Equal(HttpStatusCode.BadRequest, refused.StatusCode);
        Assert.Equal(HttpStatusCode.OK, (await posting).StatusCode);
        Assert.Equal(2, again.Attempt);
    }

    [Theory]
    [InlineData(true, HttpStatusCode.TooManyRequests)]
    [InlineData(false, HttpStatusCode.OK)]
    public async Task Fetch_AfterInvalidResult_IsDeferredIfAnotherWorkerIsConnected(
        bool hasOther, HttpStatusCode expected)
    {
        await using var edge = await DispatchServer.StartAsync(
            services => services.AddSingleton<TimeProvider>(new FakeTimeProvider()));
        using var broken = await FakeWorker.JoinAsync(edge, 1);
        using var other = hasOther ? await FakeWorker.JoinAsync(edge, 2) : null;
        var posting = edge.ConvertAsync();
        var ticket = await edge.Queue.TakeAsync();
        await broken.ClaimAsync(ticket);
        (await broken.PostAsync(ticket, "garbage"u8.ToArray())).Dispose();
        var again = await edge.Queue.TakeAsync();

        using var fetched = await broken.FetchAsync(again);

        Assert.Equal(expected, fetched.StatusCode);
        await (other ?? broken).ClaimAsync(again);
        (await (other ?? broken).DeliverAsync(again)).Dispose();
        Assert.Equal(HttpStatusCode.OK, (await posting).StatusCode);
    }

    [Fact]
    public async Task Session_WhenPeerIgnoresPings_IsClosed()
    {
        await using var edge = await DispatchServer.StartAsync(settings:
            [("Edge:Internal:PingInterval", "00:00:00.100"), ("Edge:Internal:PingTimeout", "00:00:00.300")]);
        using var silent = new TcpClient();
        await silent.ConnectAsync(edge.Internal.Host, edge.Internal.Port, Cancel);
        var stream = silent.GetStream();
        await stream.WriteAsync(Encoding.ASCII.GetBytes(
            $"GET {WorkerProtocolHttp.SessionPath} HTTP/1.1\r\nHost: edge\r\nUpgrade: websocket\r\nConnection: "
                + $"Upgrade\r\n"
            + "Sec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==\r\nSec-WebSocket-Version: 13\r\n"
            + $"Authorization: Bearer {DispatchServer.Secret}\r\n\r\n"), Cancel);
        await stream.WriteAsync(Masked(SessionMessages.FormatHello(new WorkerIdentity(
            "silent", new Guid(1, 0, 0, new byte[8]), DispatchServer.Build, 1))), Cancel);

        await edge.Measured.UntilAsync("millrace.dispatch.lost_workers");
        await edge.Measured.UntilGaugeAsync("millrace.dispatch.workers", 0);
    }

    [Fact]
    public async Task Session_WithoutHello_IsClosed()
    {
        await using var edge = await DispatchServer.StartAsync();
        using var worker = FakeWorker.Create(edge, 1);
        await worker.ConnectAsync();

        await worker.SendMessageAsync("good day");

        await Assert.ThrowsAsync<WebSocketException>(worker.ReceiveMessageAsync);
        await edge.Measured.UntilGaugeAsync("millrace.dispatch.workers", 0);
    }

    [Fact]
    public async Task Session_FromSameInstance_ReplacesOldSessionAndKeepsClaims()
    {
        await using var edge = await DispatchServer.StartAsync();
        using var before = await FakeWorker.JoinAsync(edge, 1);
        var posting = edge.ConvertAsync();
        var ticket = await edge.Queue.TakeAsync();
        await before.ClaimAsync(ticket);
        await before.NotifyStartedAsync(ticket);

        using var after = await FakeWorker.JoinAsync(edge, 1);
        await Assert.ThrowsAsync<WebSocketException>(before.ReceiveMessageAsync);
        (await after.DeliverAsync(ticket)).Dispose();

        Assert.Equal(HttpStatusCode.OK, (await posting).StatusCode);
        Assert.Empty(edge.Ledger.List());
        Assert.True(edge.Queue.IsEmpty);
        await edge.Measured.UntilGaugeAsync("millrace.dispatch.workers", 1);
    }

    [Fact]
    public async Task Session_WhenClosedGracefully_RecordsNoStrike()
    {
        await using var edge = await DispatchServer.StartAsync();
        using var leaving = await FakeWorker.JoinAsync(edge, 1);
        using var staying = await FakeWorker.JoinAsync(edge, 2);
        var posting = edge.ConvertAsync();
        var ticket = await edge.Queue.TakeAsync();
        await leaving.ClaimAsync(ticket);
        await leaving.NotifyStartedAsync(ticket);

        await leaving.Socket.CloseOutputAsync(WebSocketCloseStatus.NormalClosure, null, Cancel);
        var again = await edge.Queue.TakeAsync();
        await staying.ClaimAsync(again);
        (await staying.DeliverAsync(again)).Dispose();

        Assert.Equal(HttpStatusCode.OK, (await posting).StatusCode);
        Assert.Empty(edge.Ledger.List());
    }

    [Fact]
    public async Task Edges_WithSameName_AreDistinguishedByAddress()
    {
        var queue = new MemoryQueue();
        await using var one = await DispatchServer.StartAsync(queue, settings: ("Edge:Dispatch:Name", "same"));
        await using var other = await DispatchServer.StartAsync(queue, settings: ("Edge:Dispatch:Name", "same"));
        using var toOne = await FakeWorker.JoinAsync(one, 1);
        using var toOther = await FakeWorker.JoinAsync(other, 1);

        var postings = new[] { one.ConvertAsync(), other.ConvertAsync() };
        for (var i = 0; i < 2; i++)
        {
            var ticket = await queue.TakeAsync();
            var (own, foreign) = new Uri(ticket.Source) == one.Internal ? (toOne, toOther) : (toOther, toOne);
            using var gone = await foreign.FetchAsync(ticket);
            await own.ClaimAsync(ticket);
            (await own.DeliverAsync(ticket)).Dispose();
            Assert.Equal(HttpStatusCode.Gone, gone.StatusCode);
        }

        Assert.All(await Task.WhenAll(postings), answer => Assert.Equal(HttpStatusCode.OK, answer.StatusCode));
    }

    [Fact]
    public async Task Operator_ListsAndReleasesPoisonImages()
    {
        await using var edge = await DispatchServer.StartAsync();
        using var anybody = FakeWorker.Create(edge, 1);
        var hash = System.Convert.ToHexStringLower(SHA256.HashData([1]));
        var fingerprint = Fingerprint.ForImage(hash, DispatchServer.Build);
        edge.Ledger.Quarantine(fingerprint);
        var address = "/internal/v1/poison/" + Uri.EscapeDataString(fingerprint.Text);

        var list = JsonDocument.Parse(await anybody.Client.GetStringAsync("/internal/v1/poison?limit=5", Cancel));
        using var anonymous = await anybody.Client.DeleteAsync(address, Cancel);
        anybody.Client.DefaultRequestHeaders.Add("Millrace-Operator", "ada");
        using var nonsense = await anybody.Client.DeleteAsync("/internal/v1/poison/nonsense", Cancel);
        using var released = await anybody.Client.DeleteAsync(address, Cancel);
        using var again = await anybody.Client.DeleteAsync(address, Cancel);

        var entry = Assert.Single(list.RootElement.EnumerateArray());
        Assert.Equal(fingerprint.Text, entry.GetProperty("fingerprint").GetString());
        Assert.True(entry.GetProperty("quarantined").GetBoolean());
        Assert.Equal("signal", entry.GetProperty("cause").GetString());
        Assert.Equal(HttpStatusCode.BadRequest, anonymous.StatusCode);
        Assert.Equal(HttpStatusCode.BadRequest, nonsense.StatusCode);
        Assert.Equal(HttpStatusCode.NoContent, released.StatusCode);
        Assert.Equal(HttpStatusCode.NotFound, again.StatusCode);
        Assert.Equal("ada", edge.Ledger.ReleasedBy);
    }

    [Fact]
    public async Task Operator_PurgesCachedImages()
    {
        await using var edge = await DispatchServer.StartAsync();
        using var anybody = FakeWorker.Create(edge, 1);
        const string address = "/internal/v1/pictures?tag=summer&tenant=";

        using var anonymous = await anybody.Client.DeleteAsync(address + "anna", Cancel);
        anybody.Client.DefaultRequestHeaders.Add("Millrace-Operator", "ada");
        using var nobody = await anybody.Client.DeleteAsync(address, Cancel);
        using var purged = await anybody.Client.DeleteAsync(address + "anna", Cancel);

        Assert.Equal(HttpStatusCode.BadRequest, anonymous.StatusCode);
        Assert.Equal(HttpStatusCode.BadRequest, nobody.StatusCode);
        using var answer = JsonDocument.Parse(await purged.Content.ReadAsStringAsync(Cancel));
        Assert.Equal(0, answer.RootElement.GetProperty("purged").GetInt32());
    }

    [Fact]
    public async Task Status_ReportsWorkersCellsAndOpenConversions()
    {
        await using var edge = await DispatchServer.StartAsync(settings: ("Edge:Dispatch:Name", "edge one"));
        using var worker = await FakeWorker.JoinAsync(edge, 1, "w1");

        var text = await worker.Client.GetStringAsync("/internal/v1/status", Cancel);
        var status = JsonElement.Parse(text);

        Assert.Equal("edge one", status.GetProperty("edge").GetString());
        var listed = Assert.Single(status.GetProperty("workers").EnumerateArray());
        Assert.Equal("w1", listed.GetProperty("name").GetString());
        Assert.Equal(DispatchServer.Build, listed.GetProperty("build").GetString());
        Assert.True(Assert.Single(status.GetProperty("cells").EnumerateArray()).GetProperty("healthy").GetBoolean());
        Assert.Equal(0, status.GetProperty("open").GetInt32());
    }

    [Theory]
    [InlineData("Edge:Internal:SecretFile", "/nonexistent/secret")]
    [InlineData("Edge:Internal:SecretFile", "/dev/null")]
    [InlineData("Edge:Internal:Urls", "https://127.0.0.1:0")]
    [InlineData("Edge:Internal:Urls", "http://0.0.0.0:0")]
    [InlineData("Edge:Internal:Urls", "nonsense")]
    [InlineData("Edge:Internal:ClientAuthority", "/nonexistent/authority")]
    [InlineData("Edge:Dispatch:QueueTimeout", "00:00:00")]
    public async Task Options_WhenInvalid_PreventStartup(string key, string value) =>
        await Assert.ThrowsAsync<OptionsValidationException>(() => DispatchServer.StartAsync(settings: (key, value)));

    // Builds a client WebSocket text frame. The all-zero mask leaves the payload unchanged.
    private static byte[] Masked(string text)
    {
        var bytes = Encoding.UTF8.GetBytes(text);
        return [0x81, (byte)(0x80 | bytes.Length), 0, 0, 0, 0, .. bytes];
    }
}
