using System.Buffers;
using System.IO.Pipelines;
using System.Net;
using Millrace.Client;
using static Millrace.Servers.Tests.Clients.ScriptedServer;

namespace Millrace.Servers.Tests.Clients;

/// <summary>Tests the .NET client with failures that a real server does not produce on demand.</summary>
[Trait("Suite", "quick")]
public sealed class ClientRequestTests
{
    private const string OtherRegion = "https://us.example.com/v1/jobs/1";
    private static readonly byte[] Image = [1, 2, 3];

    [Fact]
    public async Task Delete_AfterALostResponse_AffectsOnlyTheVersionThatItFound()
    {
        var hash = new string('a', 64);
        using var server = new ScriptedServer(
            Respond(200, "", $"ETag: W/\"{hash}-gzip\""), CreateFailure("broken"),
            Respond(412, """{"type":"urn:millrace:problem:precondition-failed"}"""));

        await server.CreateClient().Originals.DeleteAsync("a", Cancel);

        Assert.Equal(
            ["HEAD ", $"DELETE \"{hash}\"", $"DELETE \"{hash}\""],
            server.Requests.Select(request => $"{request.Message.Method} {request.Message.Headers.IfMatch}"));
    }

    [Theory]
    [InlineData("The image is damaged: it is truncated.")]
    [InlineData("it is truncated.")]
    public void Problem_NamesItsTitleOnce(string detail) => Assert.Equal(
        "The image is damaged: it is truncated.",
        new Client.Problem { Type = "damaged", Title = "The image is damaged", Detail = detail }.ToString());

    [Fact]
    public async Task Upload_AfterALostResponse_RepeatsItsIdempotencyKey()
    {
        using var server = new ScriptedServer(CreateFailure("broken"), Respond(400));

        await Assert.ThrowsAsync<MillraceException>(() => server.CreateClient().Originals.UploadAsync(
            "a", new MemoryStream(Image), new() { IfNoneMatch = "*" }, Cancel));

        Assert.Single(server.Requests.SelectMany(each => each.Message.Headers.GetValues("Idempotency-Key")).Distinct());
    }

    [Theory]
    [InlineData("GET", null, "503", 2)]
    [InlineData("GET", null, "404", 1)]
    [InlineData("GET", null, "broken", 2)]
    [InlineData("GET", null, "timeout", 2)]
    [InlineData("POST", null, "429", 2)]
    [InlineData("POST", null, "refused", 2)]
    [InlineData("POST", null, "503", 1)]
    [InlineData("POST", null, "broken", 1)]
    [InlineData("POST", null, "timeout", 1)]
    [InlineData("POST", "Idempotency-Key", "503", 2)]
    [InlineData("PUT", null, "502", 2)]
    [InlineData("PUT", "If-Match", "502", 1)]
    public async Task Send_AfterAFailure_RetriesOnlyIfSafe(string method, string? header, string failure, int attempts)
    {
        using var server = new ScriptedServer(CreateFailure(failure), Respond(200));

        var error = await Record.ExceptionAsync(() => server.CreateClient().SendAsync(() =>
        {
            var request = new HttpRequestMessage(new HttpMethod(method), "v1/x");
            if (header is not null) request.Headers.Add(header, "*");
            return request;
        }, Cancel));

        Assert.Equal((attempts, attempts == 2), (server.Requests.Count, error is null));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Submit_WhenRetried_WaitsForRetryAfterAndRepeatsTheRequest(bool canSeek)
    {
        using var server = new ScriptedServer(Respond(503, "", "Retry-After: 40"), RespondWithJob("accepted"));
        await using var image = canSeek ? new MemoryStream([9, .. Image]) { Position = 1 } : CreateUnseekableImage();

        await server.CreateClient().Jobs.SubmitAsync(image, new(new ImageTransform { Width = 5 }), Cancel);

        Assert.InRange(Assert.Single(server.Delays).TotalSeconds, 40, 50);
        Assert.Single(server.Requests.DistinctBy(sent => sent.Message.Headers.GetValues("Idempotency-Key").Single()));
        Assert.All(server.Requests, sent => Assert.Equal(Image, sent.Body));
        Assert.Equal($"{BaseUrl}/v1/jobs?width=5", server.Requests[1].Message.RequestUri!.AbsoluteUri);
        Assert.True(image.CanRead);
    }

    [Fact]
    public async Task Send_AtARetryLimit_ThrowsTheLastError()
    {
        using var server = new ScriptedServer(Respond(503), Respond(502), Respond(429, "", "Retry-After: 3600"));
        var jobs = server.CreateClient(maxRetries: 1).Jobs;

        var tooMany = await Assert.ThrowsAsync<MillraceException>(() => jobs.GetAsync(Guid.Empty, Cancel));
        var tooLate = await Assert.ThrowsAsync<MillraceException>(() => jobs.GetAsync(Guid.Empty, Cancel));

        Assert.Equal((HttpStatusCode.BadGateway, null, true), (tooMany.StatusCode, tooMany.Code, tooMany.IsTransient));
        Assert.Equal((TimeSpan.FromHours(1), 3), (tooLate.RetryAfter!.Value, server.Requests.Count));
    }

    [Fact]
    public async Task Send_WhenRedirected_SendsTheKeyOnlyToOneOtherRegion()
    {
        using var server = new ScriptedServer(
            Redirect(OtherRegion), RespondWithJob("working"), Redirect(OtherRegion), Redirect(OtherRegion),
            Redirect("http://us.example.com/"), Respond(307, "", $"Location: {OtherRegion}"));
        var client = server.CreateClient();

        await client.Jobs.GetAsync(Guid.Empty, Cancel);
        for (var count = 0; count < 3; count++)
            await Assert.ThrowsAsync<MillraceException>(() => client.Jobs.GetAsync(Guid.Empty, Cancel));
        await Assert.ThrowsAsync<ArgumentException>(
            () => client.SendAsync(() => new(HttpMethod.Get, OtherRegion), Cancel));

        var followed = server.Requests[1].Message;
        Assert.Equal((OtherRegion, "Bearer mr_key"), ($"{followed.RequestUri}", $"{followed.Headers.Authorization}"));
        Assert.Equal(6, server.Requests.Count);
    }

    [Fact]
    public async Task UploadToUrl_OnTheRegionsPublicHost_SendsNoKey()
    {
        using var server = new ScriptedServer(
            Respond(201, """{"path":"a","source":"","etag":"","sha256":"","contentType":""}"""));
        var url = new Uri("https://public.example.com/upload?token=a");

        await server.CreateClient().Originals.UploadToUrlAsync(url, new MemoryStream(Image), Cancel);

        var sent = Assert.Single(server.Requests).Message;
        Assert.Equal(url, sent.RequestUri);
        Assert.Null(sent.Headers.Authorization);
    }

    [Fact]
    public async Task Wait_WhileTheJobIsUnfinished_Polls()
    {
        using var server = new ScriptedServer(RespondWithJob("working"), RespondWithJob("failed"));

        Assert.Equal("failed", (await server.CreateClient().Jobs.WaitAsync(Guid.Empty, Cancel)).State);
    }

    [Fact]
    public async Task Download_WithAPathPrefixInTheBaseUrl_KeepsThePrefix()
    {
        using var server = new ScriptedServer(Respond(200));
        JobResult result = new() { Name = "small", Href = $"/v1/jobs/{Guid.Empty}/result/small" };
        var job = new Job { Id = Guid.Empty, State = "succeeded", Results = [result] };

        await server.CreateClient().Jobs.DownloadAsync(job, "small", Cancel);

        Assert.Equal(BaseUrl + result.Href, Assert.Single(server.Requests).Message.RequestUri!.AbsoluteUri);
    }

    [Fact]
    public async Task List_WithSeveralPages_FollowsTheCursor()
    {
        const string Item = """{"path":"a","source":"","etag":"","sha256":"","contentType":""}""";
        using var server = new ScriptedServer(
            Respond(200, $$"""{"originals":[{{Item}}],"next":"a&b"}"""),
            Respond(200, $$"""{"originals":[{{Item}}],"next":null}"""));

        Assert.Equal(2, await server.CreateClient().Originals.ListAsync("", Cancel).CountAsync(Cancel));
        Assert.EndsWith("cursor=a%26b", server.Requests[1].Message.RequestUri!.Query, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Methods_WithUnexpectedResponsesOrDotSegments_Throw()
    {
        using var server = new ScriptedServer(Respond(200, "{}"), Respond(200), Respond(200));
        var client = server.CreateClient();
        JobResult result = new() { Name = "result", Href = "/r", Sha256 = "00" };
        var job = new Job { Id = Guid.Empty, State = "succeeded", Results = [result] };

        await Assert.ThrowsAsync<MillraceException>(() => client.Jobs.GetAsync(Guid.Empty, Cancel));
        await Assert.ThrowsAsync<MillraceException>(() => client.ConvertAsync(new MemoryStream(Image), new(), Cancel));
        await Assert.ThrowsAsync<HttpRequestException>(() => client.Jobs.DownloadAsync(job, "result", Cancel));
        await Assert.ThrowsAsync<ArgumentException>(() => client.Originals.DeleteAsync("../jobs/1", Cancel));
    }

    private static object CreateFailure(string failure) => failure switch
    {
        "refused" => new HttpRequestException(HttpRequestError.ConnectionError),
        "broken" => new HttpRequestException(HttpRequestError.ResponseEnded),
        "timeout" => new TaskCanceledException("", new TimeoutException()),
        _ => Respond((int)Enum.Parse<HttpStatusCode>(failure)),
    };

    private static HttpResponseMessage RespondWithJob(string state) =>
        Respond(200, $$"""{"id":"{{Guid.Empty}}","state":"{{state}}","results":[]}""");

    private static HttpResponseMessage Redirect(string location) =>
        Respond(307, "", $"Location: {location}", "Millrace-Region: eu");

    private static Stream CreateUnseekableImage() =>
        PipeReader.Create(new ReadOnlySequence<byte>(Image)).AsStream();
}
