using System.Buffers.Text;
using System.Text.Json;
using Millrace.Core.Identity;
using Millrace.Core.Jobs;
using Millrace.Edge.Tests.Originals;
using Millrace.Imaging.Conversions;
using Millrace.Testing;

namespace Millrace.Edge.Tests.UploadEvents;

public sealed class PreparationTests : IAsyncLifetime
{
    private const string Prepared = "/v1/originals/a.png?webhook=here&prepare=";

    private EventServer _edge = null!;

    private IEnumerable<string> Converted =>
        _edge.Jobs.Values.SelectMany(job => job.Transforms).Select(each => each.Transform);

    public async ValueTask InitializeAsync() => _edge = await EventServer.StartAsync();

    public ValueTask DisposeAsync() => _edge.DisposeAsync();

    [Fact]
    public async Task Upload_SendsItsEventAfterTheJob_AndEveryBrowserHitsOnAnotherEdge()
    {
        await _edge.PutAsync(Prepared + "w:20/f:auto,w:20/f:webp");
        await _edge.WaitForJobAsync();
        Assert.Empty(_edge.GetDeliveries());
        await _edge.SettleAsync();

        await using var other = await EventServer.StartAsync(_edge.Server.Parts);
        (string Accept, string Format)[] browsers =
            [("*/*", "png"), ("image/webp", "webp"), ("image/avif,image/webp,*/*", "webp")];
        foreach (var (accept, format) in browsers)
            AssertPrepared(await other.ViewAsync("w:20/f:auto", accept), "format=" + format);
        AssertPrepared(await other.ViewAsync("f:webp/w:20/cb:9f2c41d0"), "format=webp");
        Assert.Equal(2, Converted.Count());
        Assert.True(Assert.Single(_edge.Jobs).Value.IsPreparation);
        Assert.Equal(2, _edge.GetEvent().GetProperty("prepared").GetArrayLength());
        Assert.DoesNotContain(_edge.Store.Keys, key => key.EndsWith(".source", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Upload_WithAnOptionInTheFormOfAQuery_NamesTheOption() => Assert.Contains(
        "'w=300' is not an option", (await _edge.PutAsync(Prepared + "w=300")).Text, StringComparison.Ordinal);

    [Fact]
    public async Task Upload_WithManyFormatsAndAWatermark_UsesSeveralJobs()
    {
        await _edge.PutAsync("/v1/originals/logo.png", 8);
        var marked = "w:9/wm:1/wmu:" + Base64Url.EncodeToString("original:///logo.png"u8);
        var entries = Enumerable.Range(11, 15).Select(width => $"w:{width}/f:auto").Append(marked);

        await _edge.PutAsync(Prepared + string.Join(',', entries));
        await _edge.SettleAsync();

        Assert.Equal((15 * 2) + 1, Converted.Count());
        Assert.Single(_edge.Jobs.Values, job => job.Watermark is not null);
        AssertPrepared(await _edge.ViewAsync(marked), "watermark");
        AssertPrepared(await _edge.ViewAsync("w:25/f:auto", "image/webp"), "width=25");
    }

    [Fact]
    public async Task Upload_WhenOneSizeFails_ReportsItAndCachesTheOther()
    {
        await _edge.PutAsync(Prepared + "w:20,w:30");

        await _edge.SettleAsync(each => each.Transform.Contains("width=30", StringComparison.Ordinal)
            ? new(ConversionFailure.KernelDeadline, "It took too long.")
            : null);

        Assert.Equal(["", "kernel-deadline"], GetProblems(_edge.GetEvent()));
        AssertPrepared(await _edge.ViewAsync("w:20"), "width=20");
    }

    [Fact]
    public async Task Upload_ThatIsReplacedBeforeItsJobIsSubmitted_StillHasItsEvent()
    {
        _edge.Server.Queue.IsFull = true;
        var first = (await _edge.PutAsync(Prepared + "w:20")).Json();
        await Wait.UntilAsync(() => _edge.GetKeys(JobKeys.Jobs).Any(), "the submission has begun");

        await _edge.PutAsync("/v1/originals/a.png", 50);
        await _edge.SettleAsync();

        Assert.Equal($"{first.GetProperty("sha256")}", $"{_edge.GetEvent().GetProperty("sha256")}");
        Assert.Equal(["original-not-found"], GetProblems(_edge.GetEvent()));
        Assert.Equal(50, (await _edge.ViewAsync("w:20")).Version);
    }

    [Fact]
    public async Task Upload_WhenItsEdgeStops_IsFinishedByAnother()
    {
        var parts = EventServer.CreateParts();
        await using (var first = await EventServer.StartAsync(parts))
        {
            await first.PutAsync(Prepared + "w:20");
            await first.WaitForJobAsync();
        }

        await using var second = await EventServer.StartAsync(parts);
        await second.SettleAsync();

        Assert.Equal([""], GetProblems(second.GetEvent()));
        Assert.Single(second.Jobs);
    }

    [Fact]
    public async Task Prepare_ConvertsOnlyWhatIsNeitherCachedNorSubmitted()
    {
        await _edge.PutAsync(Prepared + "w:10");
        await _edge.WaitForJobAsync();
        await _edge.ViewAsync("w:20");
        await Wait.UntilAsync(() => _edge.GetKeys("pictures/").Any(), "the result is shared");
        string[] prepare = ["w:10", "w:20", "w:30"];

        var counted = (await _edge.PostAsync("prepare", new { path = "a.png", prepare, dryRun = true })).Json();
        Assert.Single(_edge.GetKeys(JobKeys.Open));
        var preparing = _edge.PostAsync("prepare", new { path = "a.png", prepare });
        await Wait.UntilAsync(() => _edge.GetKeys(JobKeys.Open).Count() == 2, "a second job is accepted");
        await _edge.SettleAsync();

        Assert.Equal(1, counted.GetProperty("conversions").GetInt32());
        Assert.Equal(1, (await preparing).Json().GetProperty("conversions").GetInt32());
        Assert.Equal(2, Converted.Count());
    }

    [Fact]
    public async Task Upload_PastAHardBudget_IsStoredAndReportsTheBudget()
    {
        var alert = new BudgetAlert(Guid.Empty, TimeProvider.System.GetUtcNow(), TenantBudget.ExceededPercent, 1);
        var extras = KeyServer.CreateWebhookExtras("here") with
        {
            Budgets = [new(TenantBudget.Tenant, 1, IsHard: true, [alert, alert with { At = alert.At.AddDays(1) }])],
        };
        await using var server = await OriginalsServer.StartAsync(
            OriginalsServer.CreateFeed(extras), null, ("Pictures:Cache:SharedKeep", "7.00:00:00"));
        var edge = new EventServer(server.Keys.Server);

        (await server.SendAsync("PUT", Prepared + "w:20", OriginalsServer.Image(40))).Json();
        await Wait.UntilAsync(() => edge.GetKeys("webhooks/due/").Any(), "the event is scheduled");

        Assert.Equal(["budget-exceeded"], GetProblems(edge.GetEvent()));
        Assert.True(server.Keys.Server.Queue.IsEmpty);
    }

    [Fact]
    public async Task Prepare_OnAServerWithoutACache_IsRejected()
    {
        await using var server = await OriginalsServer.StartAsync();
        using var body = JsonContent.Create(new { path = "a.png", prepare = (string[])["w:20"] });

        Assert.Equal("400 bad-parameter", (await server.SendAsync("POST", "/v1/originals:sign-upload", body)).Outcome);
    }

    private static void AssertPrepared(ImageReply reply, string parameter)
    {
        Assert.EndsWith("; hit", reply.Header("Cache-Status"), StringComparison.Ordinal);
        Assert.StartsWith("the result of ", reply.Text, StringComparison.Ordinal);
        Assert.Contains(parameter, reply.Text, StringComparison.Ordinal);
    }

    private static List<string> GetProblems(JsonElement data) =>
    [
        .. data.GetProperty("prepared").EnumerateArray().Select(size =>
            size.TryGetProperty("problem", out var problem) ? $"{problem.GetProperty("type")}".Split(':')[^1] : ""),
    ];
}
