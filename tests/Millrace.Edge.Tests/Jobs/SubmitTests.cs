using System.Net;
using System.Text.Json;
using Millrace.Core.Jobs;
using Millrace.Core.Poison;
using Millrace.Core.Tickets;

namespace Millrace.Edge.Tests.Jobs;

public sealed class SubmitTests
{
    [Fact]
    public async Task Post_Image_IsStoredAndQueuedBeforeAcceptance()
    {
        await using var server = await JobServer.StartAsync(null, ("Webhooks:Endpoints:0:Tenant", "acme"));

        var response = await server.SubmitAsync(
            "?width=20&format=webp&webhook=https%3A%2F%2Fexample.org%2Fend&keepSeconds=7200",
            headers: ("Millrace-Tenant", "acme"));

        var ticket = await server.Queue.TakeAsync();
        var record = (await server.Objects.GetRecordAsync("acme", ticket.Id, Cancel))!;
        Assert.Equal(HttpStatusCode.Accepted, response.StatusCode);
        Assert.Equal($"/v1/jobs/{ticket.Id}", response.Headers.Location?.ToString());
        Assert.Equal(ticket.Id.ToString(), response.Job());
        Assert.NotNull(response.Headers.RetryAfter?.Delta);
        Assert.Equal("accepted", await response.StateAsync());
        Assert.Equal((Lane.Bulk, Ticket.ObjectStoreSource), (ticket.Lane, ticket.Source));
        Assert.Equal(new JobTransform("result", "width=20&format=webp"), Assert.Single(record.Transforms));
        Assert.Equal("https://example.org/end", record.Webhook);
        Assert.Equal(TimeSpan.FromHours(2), record.ExpiresAt - record.AcceptedAt);
        Assert.Equal(FakeImages.Png(), server.Store.Bytes(record.Source.Key));
    }

    [Fact]
    public async Task Job_WhoseSourceHasUncountedFrames_StatesNoNumber()
    {
        await using var server = await JobServer.StartAsync();
        // An animated JPEG XL with an ICC profile.
        byte[] header = [0xFF, 0x0A, 0x41, 0x04, 0x01, 0, 1, 0, 0];

        var accepted = await server.SubmitAsync("?animation=first", FakeImages.Body(header));

        var job = await server.Client.GetFromJsonAsync<JsonElement>(accepted.Headers.Location, Cancel);
        Assert.Equal("image/jxl", job.GetProperty("source").GetProperty("type").GetString());
        Assert.False(job.GetProperty("source").TryGetProperty("frames", out _));
    }

    [Theory]
    [InlineData("?width=0", 400, "bad-parameter")]
    [InlineData("?keepSeconds=5", 400, "bad-job")]
    [InlineData("?keepSeconds=x", 400, "bad-job")]
    [InlineData("?webhook=a%20b", 400, "bad-job")]
    [InlineData("?webhook=", 400, "bad-job")]
    [InlineData("?watermark=upload", 400, "watermark-mismatch")]
    public async Task Post_WithInvalidQuery_ReturnsErrorCode(string query, int status, string code)
    {
        await using var server = await JobServer.StartAsync();

        var response = await server.SubmitAsync(query);

        await response.ProblemAsync(status, code);
        Assert.Empty(server.Parts.StoredKeys);
    }

    [Theory]
    [InlineData("?webhook=here&keepSeconds=7200", "webhook")]
    [InlineData("?width=5", "width")]
    public async Task Post_JsonWithQueryParameters_IsRejected(string query, string name)
    {
        await using var server = await JobServer.StartAsync();
        var json = JsonContent.Create(new { source = "upload:" + Guid.Empty, transform = "width=20" });

        var response = await server.SendAsync(HttpMethod.Post, JobServer.Path + query, json);

        var problem = await response.ProblemAsync(400, "bad-parameter");
        Assert.Equal(name, problem.GetProperty("parameter").GetString());
        Assert.Contains("JSON body", problem.GetProperty("allowed").GetString(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("""{ "sorce": "x" }""", "Did you mean 'source'?")]
    [InlineData("""{ "source": "x", "transform": "width=5", "keepSecond": 5 }""", "Did you mean 'keepSeconds'?")]
    [InlineData("""{ "source": "x", "transform": { "widht": 5 } }""", "Did you mean 'width'?")]
    public async Task Post_JsonWithUnknownField_SuggestsNearestName(string json, string nearest)
    {
        await using var server = await JobServer.StartAsync();

        var response = await server.SubmitJsonAsync(json);

        Assert.Equal(HttpStatusCode.BadRequest, response.StatusCode);
        Assert.Contains(nearest, (await response.JsonAsync()).Detail(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Post_FormWithUnknownField_SuggestsNearestName()
    {
        await using var server = await JobServer.StartAsync();

        var response = await server.SubmitAsync(
            "?width=20&watermark=upload",
            FakeImages.Form(("file", FakeImages.Png()), ("watermrk", FakeImages.Png(8, 8))));

        var problem = await response.ProblemAsync(400, "bad-multipart");
        Assert.Contains("Did you mean 'watermark'?", problem.Detail(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("?webhook=here&webhook=there")]
    [InlineData("?keepSeconds=7200&keepSeconds=7201")]
    public async Task Post_WithDuplicateParameter_IsRejected(string query)
    {
        await using var server = await JobServer.StartAsync();

        var problem = await (await server.SubmitAsync(query)).ProblemAsync(400, "bad-job");

        Assert.Equal("a single value", problem.GetProperty("allowed").GetString());
    }

    [Fact]
    public async Task Post_WhenServerStopsDuringWait_ReturnsCurrentState()
    {
        await using var server = await JobServer.StartAsync();
        var waiting = server.SubmitAsync(headers: ("Prefer", "wait=60"));
        await server.Queue.TakeAsync();

        await server.App.StopAsync(Cancel);

        Assert.Equal("accepted", await (await waiting).StateAsync());
    }

    [Fact]
    public async Task Post_InvalidImage_IsRejectedAndStoresNothing()
    {
        await using var server = await JobServer.StartAsync();

        await (await server.SubmitAsync(content: FakeImages.Body("no image"u8.ToArray())))
            .ProblemAsync(415, "unsupported-format");
        await (await server.SubmitAsync(content: FakeImages.Body(FakeImages.Png(30_000, 30_000))))
            .ProblemAsync(422, "too-many-pixels");

        Assert.Empty(server.Parts.StoredKeys);
        Assert.True(server.Queue.IsEmpty);
    }

    [Fact]
    public async Task Post_WithWatermark_StoresWatermarkWithSource()
    {
        await using var server = await JobServer.StartAsync();

        var response = await server.SubmitAsync("?width=20&watermark=upload",
            FakeImages.Form(("file", FakeImages.Png()), ("watermark", FakeImages.Png(8, 8))));

        var ticket = await server.Queue.TakeAsync();
        var record = (await server.Objects.GetRecordAsync("open", ticket.Id, Cancel))!;
        Assert.Equal(HttpStatusCode.Accepted, response.StatusCode);
        Assert.Equal(FakeImages.Png(8, 8), server.Store.Bytes(record.Watermark!.Key));
        var name = "sha256:" + record.Watermark.ContentHash;
        Assert.Contains(name, record.Transforms[0].Transform, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Post_JsonWithManyTransforms_PreservesNamesAndOrder()
    {
        await using var server = await JobServer.StartAsync();
        var source = await UploadAsync(server);

        var response = await server.SubmitJsonAsync(new
        {
            source,
            transforms = new { thumb = "width=10&format=webp", card = (object)new { width = 20, progressive = true } },
            keepSeconds = 3600,
        });

        var ticket = await server.Queue.TakeAsync();
        var record = (await server.Objects.GetRecordAsync("open", ticket.Id, Cancel))!;
        Assert.Equal(HttpStatusCode.Accepted, response.StatusCode);
        Assert.Equal(
            [new("thumb", "width=10&format=webp"), new("card", "width=20&progressive=true")], record.Transforms);
        Assert.Equal(JobKeys.Source("open", ticket.Id), record.Source.Key);
        Assert.Equal(FakeImages.Png(), server.Store.Bytes(record.Source.Key));
    }

    [Theory]
    [InlineData("[]", "bad-job")]
    [InlineData("{", "bad-job")]
    [InlineData("""{"source":"upload:x"}""", "bad-job")]
    [InlineData("""{"source":"upload:x","transform":"width=1","transforms":{"a":""}}""", "bad-job")]
    [InlineData("""{"source":1,"transform":""}""", "bad-job")]
    [InlineData("""{"transform":""}""", "bad-job")]
    [InlineData("""{"source":"upload:x","transform":"","color":"red"}""", "bad-job")]
    [InlineData("""{"source":"upload:x","transform":"","source":"upload:x"}""", "bad-job")]
    [InlineData("""{"source":"upload:x","transforms":{}}""", "bad-job")]
    [InlineData("""{"source":"upload:x","transforms":{"A b":""}}""", "bad-job")]
    [InlineData("""{"source":"upload:x","transforms":{"a":null}}""", "bad-job")]
    [InlineData("""{"source":"upload:x","transform":{"width":[1]}}""", "bad-job")]
    [InlineData("""{"source":"upload:x","transform":"\ud800"}""", "bad-job")]
    [InlineData("""{"source":"upload:x","transform":{"width":"\ud800"}}""", "bad-job")]
    [InlineData("""{"source":"upload:x","transform":{"\ud800":1}}""", "bad-job")]
    [InlineData("""{"source":"upload:x","transforms":{"a":"","a":""}}""", "bad-job")]
    [InlineData("""{"source":"upload:x","transform":"","webhook":null}""", "bad-job")]
    [InlineData("""{"source":"upload:x","transform":"","keepSeconds":null}""", "bad-job")]
    [InlineData("""{"source":"upload:x","transform":"width=0"}""", "bad-parameter")]
    [InlineData("""{"source":"upload:x","transform":"","keepSeconds":1}""", "bad-job")]
    [InlineData("""{"source":"upload:x","transform":"","webhook":""}""", "bad-job")]
    [InlineData("""{"source":"ftp://x","transform":""}""", "bad-job")]
    public async Task Post_WithInvalidJson_ReportsAllowedValues(string json, string code)
    {
        await using var server = await JobServer.StartAsync();

        var response = await server.SubmitJsonAsync(json);

        var problem = await response.ProblemAsync(400, code);
        Assert.True(problem.TryGetProperty("allowed", out _));
        Assert.Empty(server.Parts.StoredKeys);
    }

    [Fact]
    public async Task Post_WithTooManyTransforms_NamesFirstExtraTransform()
    {
        await using var server = await JobServer.StartAsync();
        var transforms = Enumerable.Range(0, 17).ToDictionary(n => $"t{n}", n => $"width={n + 1}");

        var response = await server.SubmitJsonAsync(new { source = "upload:x", transforms });

        var problem = await response.ProblemAsync(400, "bad-job");
        Assert.Equal("transforms.t16", problem.GetProperty("parameter").GetString());
    }

    [Theory]
    [InlineData("https://example.org/a.jpg", 403, "source-refused")]
    [InlineData("s3://other/sources/open/a.png", 403, "source-refused")]
    [InlineData("s3://mine/sources/acme/a.png", 403, "source-refused")]
    [InlineData("s3://mine/sources/open/../acme/a.png", 404, "source-not-found")]
    [InlineData("s3://mine/sources/open/b.png", 404, "source-not-found")]
    [InlineData("upload:nothing", 404, "source-not-found")]
    [InlineData("upload:0192d3b0-6d3f-7c55-a1f4-3c9f4f0a7b11", 404, "source-not-found")]
    public async Task Post_WithDisallowedOrMissingSource_ReturnsErrorCode(string source, int status, string code)
    {
        await using var server = await JobServer.StartAsync(null, ("Edge:Jobs:SourceBucket", "mine"));

        var response = await server.SubmitJsonAsync(new { source, transform = "width=10" });

        await response.ProblemAsync(status, code);
    }

    [Fact]
    public async Task Post_WithSourceInTenantsDirectory_IsAccepted()
    {
        await using var server = await JobServer.StartAsync(null, ("Edge:Jobs:SourceBucket", "mine"));
        server.Store.Set(Core.Objects.ObjectKey.Parse("sources/open/a/b.png"), FakeImages.Png());

        var response = await server.SubmitJsonAsync(
            new { source = "s3://mine/sources/open/a/b.png", transform = "width=10" });

        Assert.Equal(HttpStatusCode.Accepted, response.StatusCode);
    }

    [Fact]
    public async Task Post_WithAnotherTenantsUpload_Returns404()
    {
        await using var server = await JobServer.StartAsync();
        var source = await UploadAsync(server);

        var response = await server.SubmitJsonAsync(
            new { source, transform = "width=10" }, ("Millrace-Tenant", "acme"));

        await response.ProblemAsync(404, "source-not-found");
    }

    [Fact]
    public async Task Post_WithPreferWait_ReturnsFinishedJob()
    {
        await using var server = await JobServer.StartAsync();

        var submitting = server.SubmitAsync(headers: ("Prefer", "wait=20"));
        await server.EndAsync(await server.Queue.TakeAsync());
        var response = await submitting;

        Assert.Equal(HttpStatusCode.OK, response.StatusCode);
        Assert.Equal("wait=20", response.Headers.GetValues("Preference-Applied").Single());
        Assert.Equal("succeeded", await response.StateAsync());
    }

    [Fact]
    public async Task Post_WhenPreferWaitTimesOut_Returns202()
    {
        await using var server = await JobServer.StartAsync(null, ("Edge:Jobs:WaitMax", "00:00:00"));

        var response = await server.SubmitAsync(headers: ("Prefer", "wait=20"));

        Assert.Equal(HttpStatusCode.Accepted, response.StatusCode);
    }

    [Fact]
    public async Task Convert_WithPreferRespondAsync_CreatesJob()
    {
        await using var server = await JobServer.StartAsync();

        var response = await server.SendAsync(
            HttpMethod.Post, EdgeServer.ConvertPath + "?width=20", FakeImages.Body(), ("Prefer", "respond-async"));

        Assert.Equal(HttpStatusCode.Accepted, response.StatusCode);
        Assert.Equal("respond-async", response.Headers.GetValues("Preference-Applied").Single());
        Assert.Equal(Lane.Bulk, (await server.Queue.TakeAsync()).Lane);
    }

    [Theory]
    [InlineData(null)]
    [InlineData("memory")]
    public async Task Post_WhenQueueIsFull_Returns503AndStoresNothing(string? alarm)
    {
        var parts = new JobServerParts();
        parts.Queue.Alarm = alarm;
        parts.Queue.IsFull = true;
        await using var server = await JobServer.StartAsync(parts);

        var response = await server.SubmitAsync();

        var detail = (await response.ProblemAsync(503, "queue-full")).GetProperty("detail").GetString()!;
        Assert.Equal(alarm is not null, detail.Contains("memory alarm", StringComparison.Ordinal));
        Assert.NotNull(response.Headers.RetryAfter);
        Assert.Empty(server.Parts.StoredKeys);
    }

    [Fact]
    public async Task Post_WhenQueueHasNoLeader_Returns503AndLeavesOnlyClaim()
    {
        var parts = new JobServerParts();
        parts.Queue.HasLeader = false;
        await using var server = await JobServer.StartAsync(parts, ("Edge:Jobs:AcceptTimeout", "00:00:00.200"));

        var response = await server.SubmitAsync();

        await response.ProblemAsync(503, "queue-unavailable");
        Assert.EndsWith(".claim", Assert.Single(server.Parts.StoredKeys), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Post_WhenStoreIsFull_Returns503()
    {
        var parts = new JobServerParts();
        parts.Store.Failure = new(1, false, true, Core.Objects.ObjectStoreFault.Full);
        await using var server = await JobServer.StartAsync(parts);

        await (await server.SubmitAsync()).ProblemAsync(503, "store-full");
    }

    [Fact]
    public async Task Post_QuarantinedImage_IsRejectedImmediately()
    {
        var parts = new JobServerParts();
        var hash = System.Convert.ToHexStringLower(System.Security.Cryptography.SHA256.HashData(FakeImages.Png()));
        parts.Ledger.Quarantine(Fingerprint.ForImage(hash, "kernel 1"));
        await using var server = await JobServer.StartAsync(parts);
        var fleet = (Edge.Dispatch.Fleet)server.App.Services.GetService(typeof(Edge.Dispatch.Fleet))!;
        fleet.Join(new("w", Guid.Empty, "kernel 1", 1), () => { });

        await (await server.SubmitAsync()).ProblemAsync(422, "quarantined");

        Assert.Empty(server.Parts.StoredKeys);
    }

    private static async Task<string> UploadAsync(JobServer server)
    {
        var response = await server.SendAsync(HttpMethod.Post, "/v1/uploads", FakeImages.Body());
        Assert.Equal(HttpStatusCode.Created, response.StatusCode);
        return (await response.JsonAsync()).GetProperty("source").GetString()!;
    }
}
