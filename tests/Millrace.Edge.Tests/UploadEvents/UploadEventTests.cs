using System.Buffers.Text;
using Microsoft.Extensions.DependencyInjection;
using Millrace.Core.Jobs;
using Millrace.Core.Objects;
using Millrace.Core.Webhooks;
using Millrace.Edge.Jobs.Recovery;
using Millrace.Edge.Tests.Originals;
using Millrace.Edge.UploadEvents;
using Millrace.Testing;

namespace Millrace.Edge.Tests.UploadEvents;

public sealed class UploadEventTests : IAsyncLifetime
{
    private const string Notified = "/v1/originals/a.png?webhook=here";

    private EventServer _edge = null!;

    public async ValueTask InitializeAsync() => _edge = await EventServer.StartAsync();

    public ValueTask DisposeAsync() => _edge.DisposeAsync();

    [Fact]
    public async Task Upload_WithWebhook_SchedulesAnEventThatDescribesTheFile()
    {
        const string context = """{"listing":7,"title":"<é>"}""";

        var stored = (await _edge.PutAsync($"{Notified}&context={Uri.EscapeDataString(context)}")).Json();

        var data = _edge.GetEvent();
        foreach (var field in stored.EnumerateObject())
            Assert.Equal($"{field.Value}", $"{data.GetProperty(field.Name)}");
        Assert.Equal("AQID", data.GetProperty("thumbhash").GetString());
        Assert.Equal(context, data.GetProperty("context").GetRawText());
        var listed = (await _edge.GetAsync("/v1/webhooks/deliveries/" + data.GetProperty("id"))).Json();
        Assert.Equal("original.stored", listed.GetProperty("type").GetString());
        var described = (await _edge.GetAsync("/openapi/v1.json")).Json().GetProperty("webhooks");
        Assert.True(described.TryGetProperty("originalStored", out _));
    }

    [Fact]
    public async Task Upload_ToEndpointThatListsOtherTypes_StoresTheTrueType()
    {
        await using var edge = new EventServer(
            await JobServer.StartAsync(EventServer.CreateParts(), ("Webhooks:Endpoints:0:Types:0", "job.failed")));

        await edge.PutAsync(Notified);

        Assert.Equal("original.stored", Assert.Single(edge.GetDeliveries()).Type);
    }

    [Fact]
    public async Task Upload_OfTheSameBytes_HasANewEventUnlessItIsARetry()
    {
        await _edge.PutAsync(Notified, 40, ("Idempotency-Key", "one"));
        await _edge.PutAsync(Notified, 40, ("Idempotency-Key", "one"));
        Assert.Single(_edge.GetDeliveries());

        await _edge.PutAsync(Notified, 40, ("Idempotency-Key", "two"));

        Assert.Equal(2, _edge.GetDeliveries().Count);
    }

    [Fact]
    public async Task SignedUpload_SentTwice_HasOneEventWithTheContextOfTheSigning()
    {
        var request = new { path = "a.png", webhook = "here", context = new { n = 1 } };
        var signed = await _edge.PostAsync("sign-upload", request);
        var url = new Uri(signed.Json().GetProperty("url").GetString()!).PathAndQuery;

        Assert.Equal("400 bad-parameter", (await _edge.PutAsync(url + "&webhook=other")).Outcome);
        Assert.Equal(201, (await _edge.PutAsync(url, 40, ("Idempotency-Key", "one"))).Status);
        Assert.Equal(200, (await _edge.PutAsync(url, 40, ("Idempotency-Key", "two"))).Status);

        Assert.Equal("""{"n":1}""", _edge.GetEvent().GetProperty("context").GetRawText());
    }

    [Fact]
    public async Task SignedUpload_DaysAfterItsSigning_IsListedAtTheTimeOfTheUpload()
    {
        var request = new { path = "a.png", webhook = "here", expiresInSeconds = 604_800 };
        var signed = await _edge.PostAsync("sign-upload", request);
        var time = _edge.Server.Parts.Time;
        time.Shift(TimeSpan.FromDays(6));
        var before = $"{time.GetUtcNow().AddMinutes(-1).UtcDateTime:s}Z";

        await _edge.PutAsync(new Uri(signed.Json().GetProperty("url").GetString()!).PathAndQuery);

        Assert.Equal((1, 0), (await CountAsync("since"), await CountAsync("until")));

        async Task<int> CountAsync(string bound) => (await _edge.GetAsync($"/v1/webhooks/deliveries?{bound}={before}"))
            .Json().GetProperty("deliveries").GetArrayLength();
    }

    // An older edge would store the file without an event. It accepts only tokens in Base64url.
    [Fact]
    public async Task SignedUpload_WithWebhook_HasATokenThatNeedsItsPrefix()
    {
        var signed = await _edge.PostAsync("sign-upload", new { path = "a.png", webhook = "here" });
        var token = signed.Json().GetProperty("url").GetString()!.Split("token=")[1];

        var stripped = await _edge.PutAsync("/v1/signed-uploads?token=" + token.Split('.')[^1]);

        Assert.False(Base64Url.IsValid(token));
        Assert.Equal("403 upload-url-invalid", stripped.Outcome);
    }

    [Fact]
    public async Task Upload_ThatIsRejected_HasNoEvent()
    {
        await _edge.PutAsync("/v1/originals/a.png");

        var rejected = await _edge.PutAsync(Notified + "&prepare=w:20", 50, ("If-None-Match", "*"));

        Assert.Equal(412, rejected.Status);
        Assert.Empty(_edge.GetKeys("webhooks/").Concat(_edge.GetKeys(PendingUploads.Prefix)));
    }

    [Theory]
    [InlineData("webhook=unknown", "webhook")]
    [InlineData("webhook=https://example.com/", "webhook")]
    [InlineData("context={}", "context")]
    [InlineData("webhook=here&context=[1]", "context")]
    [InlineData("""webhook=here&context={"a":"%5Cud800"}""", "context")]
    [InlineData("""webhook=here&context={"a":[[[[[[[[[[[[[[[[[1]]]]]]]]]]]]]]]]]}""", "context")]
    [InlineData("""webhook=here&context={"a":"LONG"}""", "context")]
    [InlineData("prepare=w:1,w:2,w:3,w:4,w:5,w:6,w:7,w:8,w:9,h:1,h:2,h:3,h:4,h:5,h:6,h:7,h:8", "prepare")]
    [InlineData("prepare=w:wide", "prepare")]
    [InlineData("prepare=pr:unknown", "prepare")]
    [InlineData("prepare=w:1,", "prepare")]
    [InlineData("prepare=raw:1", "prepare")]
    [InlineData("prepare=w:1/plain/original:///b.png%3F", "prepare")]
    [InlineData("prepare=w:1/plain/original:///b", "prepare")]
    public async Task Upload_WithInvalidFollowUp_StoresNothing(string query, string parameter)
    {
        query = query.Replace("LONG", new string('x', 1024), StringComparison.Ordinal);

        var reply = await _edge.PutAsync("/v1/originals/a.png?" + query);

        Assert.Equal("400 bad-parameter", reply.Outcome);
        Assert.Contains($"\"parameter\":\"{parameter}\"", reply.Text, StringComparison.Ordinal);
        Assert.Empty(_edge.GetKeys("originals/"));
    }

    [Theory]
    [InlineData("PUT", "/v1/originals/a.png?prepare=w:20")]
    [InlineData("POST", "/v1/originals:sign-upload")]
    [InlineData("POST", "/v1/originals:prepare")]
    public async Task Prepare_WithoutTheConvertScope_IsForbidden(string method, string target)
    {
        await using var keys = await KeyServer.StartAsync();
        using var body = JsonContent.Create(new { path = "a.png", prepare = (string[])["w:20"] });

        var reply = await ImageReply.ReadAsync(keys.SendAsync(new(method), target, KeyServer.JobsOnly, body));

        Assert.Equal("403 scope-missing", reply.Outcome);
    }

    // From the failing step on, the edge can neither read nor write, as if it had been killed.
    [Theory]
    [InlineData("", false)]
    [InlineData("", true)]
    [InlineData("&prepare=w:20,w:30", false)]
    [InlineData("&prepare=w:20,w:30", true)]
    public async Task Upload_WhenTheEdgeDiesAtAnyStep_HasOneEventAndOneJob(string prepare, bool stepHappens)
    {
        var isInterrupted = true;
        for (var step = 1; isInterrupted; step++)
        {
            var path = $"{step}.png";
            var target = $"/v1/originals/{path}?webhook=here{prepare}";
            _edge.Store.Heal();
            _edge.Store.Failure = new(step, stepHappens, Lasts: true);
            var reply = await _edge.PutAsync(target, 40, ("Idempotency-Key", path));
            await WorkUntilDeadOrDoneAsync(step);
            isInterrupted = _edge.Store.Steps >= step;
            _edge.Store.Heal();
            await _edge.SettleAsync();

            var isStored = (await _edge.GetAsync("/v1/originals/" + path)).Status == 200;
            Assert.True(isStored || _edge.GetDeliveries(path).Count == 0, $"Step {step} reports a missing file.");
            if (reply.Status >= 300) (await _edge.PutAsync(target, 40, ("Idempotency-Key", path))).Json();
            await _edge.SettleAsync();

            Assert.DoesNotContain("problem", _edge.GetEvent(path).GetRawText(), StringComparison.Ordinal);
            var billed = _edge.Jobs.Values.Where(job => job.SourceName == "original:///" + path);
            Assert.Equal(prepare.Length == 0 ? 0 : 2, billed.Sum(job => job.Transforms.Count));
        }
    }

    [Fact]
    public async Task Event_WhenTheQueueLosesItsTicket_IsScheduledAgainUntilItIsDelivered()
    {
        var recovery = _edge.Server.App.Services.GetRequiredService<JobRecovery>();
        await recovery.StopAsync(Cancel);
        await _edge.PutAsync(Notified);
        await _edge.Store.DeleteAsync(ObjectKey.Parse(Assert.Single(_edge.GetKeys(WebhookKeys.Due))), Cancel);

        await RecoverAsync(recovery);
        _edge.GetEvent();
        var delivered = _edge.GetDeliveries()[0] with { State = DeliveryState.Delivered };
        await new WebhookObjects(_edge.Store).PutAsync(delivered, Cancel);
        await RecoverAsync(recovery);

        Assert.Empty(_edge.GetKeys(JobKeys.Open));
    }

    [Fact]
    public async Task Erasure_WhileSizesArePrepared_LeavesNoEvent()
    {
        await _edge.PutAsync(Notified);
        await _edge.PutAsync("/v1/originals/b.png?webhook=here");
        await _edge.PutAsync(Notified + "&prepare=w:20", 50);
        await Wait.UntilAsync(() => !_edge.Server.Queue.IsEmpty, "the job is enqueued");
        var pending = _edge.Server.App.Services.GetRequiredService<PendingUploads>();
        var key = ObjectKey.Parse(Assert.Single(_edge.GetKeys(PendingUploads.Prefix)));
        var upload = (await pending.ReadAsync(key, Cancel))!.Upload;

        var counted = (await _edge.PostAsync("erase", new { path = "a.png", dryRun = true })).Json();
        await Wait.UntilAsync(
            async () => (await _edge.PostAsync("erase", new { path = "a.png" })).Status == 200, "the erasure ends");
        Assert.Empty(_edge.GetKeys(PendingUploads.Prefix));

        // Another edge had read the pending upload before the erasure.
        await pending.AddAsync(upload, Cancel);
        await _edge.SettleAsync();

        Assert.Equal(2, counted.GetProperty("events").GetInt32());
        Assert.Empty(_edge.GetDeliveries());
        Assert.Single(_edge.GetDeliveries("b.png"));
    }

    [Fact]
    public async Task Erasure_OfAMovedOriginal_RemovesTheEventOfItsUpload()
    {
        await _edge.PutAsync(Notified);
        await _edge.PutAsync("/v1/originals/b.png?webhook=here");
        await _edge.PostAsync("move", new { source = "original:///a.png", path = "sellers/4/a.png" });

        await _edge.PostAsync("erase", new { prefix = "sellers/4/" });

        Assert.Empty(_edge.GetDeliveries());
        Assert.Single(_edge.GetDeliveries("b.png"));
    }

    [Fact]
    public async Task Erasure_OfAnOriginalThatWasMovedWhileSizesArePrepared_LeavesNoEvent()
    {
        await _edge.PutAsync(Notified + "&prepare=w:20");
        await Wait.UntilAsync(() => !_edge.Server.Queue.IsEmpty, "the job is enqueued");
        var pending = _edge.Server.App.Services.GetRequiredService<PendingUploads>();
        var key = ObjectKey.Parse(Assert.Single(_edge.GetKeys(PendingUploads.Prefix)));
        var upload = (await pending.ReadAsync(key, Cancel))!.Upload;
        await _edge.PostAsync("move", new { source = "original:///a.png", path = "sellers/4/a.png" });

        await Wait.UntilAsync(
            async () => (await _edge.PostAsync("erase", new { prefix = "sellers/4/" })).Status == 200,
            "the erasure ends");

        // Another edge had read the pending upload before the erasure.
        await pending.AddAsync(upload, Cancel);
        await _edge.SettleAsync();
        Assert.Empty(_edge.GetDeliveries());
    }

    private Task WorkUntilDeadOrDoneAsync(int step) => Wait.UntilAsync(
        async () =>
        {
            await _edge.WorkAsync();
            return _edge.Store.Steps >= step || !_edge.GetKeys(PendingUploads.Prefix).Any();
        },
        "the upload has failed or is finished");

    private async Task RecoverAsync(JobRecovery recovery)
    {
        for (var pass = 0; pass < 5; pass++)
        {
            _edge.Server.Parts.Time.Shift(TimeSpan.FromMinutes(1));
            recovery.Drains.Observe();
            await recovery.RecoverAsync(Cancel);
        }
    }
}
