using System.Net;
using System.Text.Json.Nodes;
using Millrace.Client;
using static Millrace.Commands.Tests.StoredOriginals.FocalPointServer;

namespace Millrace.Commands.Tests.StoredOriginals;

public sealed class FocalPointTests(FocalPointServer server) : IClassFixture<FocalPointServer>
{
    private const string Source = "/plain/original:///PATH";
    private const string Card = "/unsafe/rs:fill:40:200" + Source;
    private const string Api = "/v1/sources:convert?source=original:///PATH&";
    private const string Cover = "width=40&height=200&fit=cover";

    private OriginalsClient Originals => server.Client.Originals;

    private HttpClient Http => server.Service.Client;

    [Theory]
    [InlineData(Card)]
    [InlineData("/unsafe/pr:card" + Source)]
    [InlineData("/unsafe/c:80:80" + Source)]
    [InlineData("/unsafe/c:80:80/rot:90" + Source)]
    [InlineData("/unsafe/c:400:400/rs:fill:40:200" + Source)]
    [InlineData("/unsafe/rs:fill:40:200/rot:90" + Source)]
    [InlineData("/thumbor/unsafe/40x200/PATH")]
    [InlineData("/thumbor/unsafe/-60x300/PATH")]
    [InlineData("/thumbor/unsafe/80xorig/PATH")]
    [InlineData("/imgix/PATH?w=40&h=200&fit=crop")]
    [InlineData("/imgix/PATH?ar=1:5&fit=crop")]
    [InlineData("/sharp/PATH?width=40&height=200")]
    [InlineData("/cdn-cgi/image/width=40,height=200,fit=cover/PATH")]
    [InlineData(Api + Cover)]
    [InlineData(Api + "preset=card")]
    [InlineData(Api + Cover + "&rotate=270&flip=horizontal")]
    [InlineData(Api + Cover + "&rotate=180")]
    [InlineData(Api + Cover + "&rotate=20")]
    [InlineData(Api + Cover + "&rotate=200&flip=horizontal")]
    public async Task Crop_WithoutAPosition_IsCenteredOnThePoint(string url)
    {
        Assert.Null(FindSpot(await server.GetAsync(url, "plain.jpg")));
        AssertSpotIsCentered(await server.GetAsync(url, "spot.jpg"));
    }

    [Theory]
    [InlineData("/unsafe/w:100" + Source)]
    [InlineData("/unsafe/rs:fit:300:100/ex:1" + Source)]
    [InlineData("/unsafe/rs:fill:40:200/g:ce" + Source)]
    [InlineData("/unsafe/rs:fill:40:200/g:we" + Source)]
    [InlineData("/unsafe/c:80:80:ce" + Source)]
    [InlineData("/unsafe/pr:centered" + Source)]
    [InlineData("/unsafe/pr:query" + Source)]
    [InlineData("/thumbor/unsafe/40x200/center/PATH")]
    [InlineData("/thumbor/unsafe/0x0:500x400/40x200/PATH")]
    [InlineData("/thumbor/unsafe/40x200/filters:focal(0x0:9x9)/PATH")]
    [InlineData("/thumbor/unsafe/fit-in/300x100/filters:fill(blue)/PATH")]
    [InlineData("/imgix/PATH?w=40&h=200&fit=crop&crop=center")]
    [InlineData("/imgix/PATH?rect=0,0,100,100")]
    [InlineData("/sharp/PATH?width=40&height=200&ranchor=center")]
    [InlineData("/sharp/PATH?width=40&height=200&rxy=0.5,0.5")]
    [InlineData("/sharp/PATH?cc=0,0,0.5,0.5")]
    [InlineData("/sharp/PATH?width=300&height=100&rmode=pad")]
    [InlineData("/cdn-cgi/image/width=40,height=200,fit=cover,gravity=center/PATH")]
    [InlineData("/cdn-cgi/image/trim=0;300;0;0/PATH")]
    [InlineData(Api + Cover + "&gravity=center")]
    [InlineData(Api + Cover + "&crop=0,0,500,400")]
    [InlineData(Api + "preset=centered")]
    public async Task Request_WithAPositionOrWithoutACrop_IgnoresThePoint(string url) =>
        Assert.Equal(await server.GetAsync(url, "plain.jpg"), await server.GetAsync(url, "spot.jpg"));

    [Fact]
    public async Task Crop_OnALargerCanvas_StaysInItsCenter()
    {
        var result = await server.GetAsync(Api + "crop=300,300&width=500&height=500&extend=true", "spot.jpg");

        // The crop ends at the top right corner of the photo, so the spot is not in its center.
        var (x, y) = FindSpot(result)!.Value;
        Assert.InRange(double.Hypot(x - 30, y + 50), 0, 3);
    }

    [Theory]
    [InlineData(Card)]
    [InlineData("/unsafe/rs:fill:40:200/ar:0" + Source)]
    [InlineData("/thumbor/unsafe/40x200/PATH")]
    [InlineData(Api + Cover + "&crop=400,400")]
    public async Task Point_RefersToTheUprightImage(string url)
    {
        var original = await server.StoreAsync("sideways.jpg", Spot, isSideways: true);

        Assert.Equal(600, original.Width);
        AssertSpotIsCentered(await server.GetAsync(url, original.Path));
    }

    [Fact]
    public async Task Change_RefreshesCachedCropsAndPreviews_ButNotTheFile()
    {
        const string Preview = "/v1/originals:preview?path=PATH";
        var before = await server.StoreAsync("changed.jpg", point: null);
        var url = Card.Replace("PATH", before.Path, StringComparison.Ordinal);
        var centered = await server.GetAsync(Card, before.Path);
        var preview = await server.GetAsync(Preview, before.Path);
        using var cached = await Http.GetAsync(url, Cancel);

        var after = await Originals.SetFocalPointAsync(before.Path, Spot, before.ETag, Cancel);

        Assert.Equal(before with { FocalPoint = Spot }, after);
        AssertSpotIsCentered(await server.GetAsync(Card, before.Path));
        Assert.True(FindSpot(await server.GetAsync(Preview, before.Path))!.Value.X < FindSpot(preview)!.Value.X - 10);
        Assert.Equal(HttpStatusCode.OK, await RevalidateAsync("If-None-Match", $"{cached.Headers.ETag}"));
        Assert.Equal(HttpStatusCode.OK, await RevalidateAsync("If-Modified-Since", $"{before.ModifiedAt:R}"));
        Assert.Equal(before, await Originals.SetFocalPointAsync(before.Path, null, cancellationToken: Cancel));
        Assert.Equal(centered, await server.GetAsync(Card, before.Path));

        async Task<HttpStatusCode> RevalidateAsync(string header, string value)
        {
            using var request = new HttpRequestMessage(HttpMethod.Get, url) { Headers = { { header, value } } };
            using var response = await Http.SendAsync(request, Cancel);
            return response.StatusCode;
        }
    }

    [Fact]
    public async Task Job_KeepsThePointOfItsSubmission_AlsoIfItIsSubmittedAgain()
    {
        var original = await server.StoreAsync("job.jpg", Spot);
        var transforms = new Dictionary<string, ImageTransform>
        {
            ["card"] = new() { Extra = Cover },
            ["centered"] = new() { Extra = Cover + "&gravity=center" },
        };
        var request = new JobRequest(transforms) { IdempotencyKey = "focal-point" };
        var job = await server.Client.Jobs.SubmitAsync(original.Source, request, Cancel);

        await Originals.SetFocalPointAsync(original.Path, new(0, 0), cancellationToken: Cancel);

        Assert.Equal(job.Id, (await server.Client.Jobs.SubmitAsync(original.Source, request, Cancel)).Id);
        job = await server.Client.Jobs.WaitAsync(job.Id, Cancel);
        AssertSpotIsCentered(await server.Client.Jobs.DownloadAsync(job, "card", Cancel));
        Assert.Null(FindSpot(await server.Client.Jobs.DownloadAsync(job, "centered", Cancel)));
    }

    [Fact]
    public async Task Point_FollowsACopyAMoveAndTheTrash_WhosePreviewShowsTheDeletedVersion()
    {
        await Originals.CopyAsync("spot.jpg", "copy.jpg", new() { RemoveLocation = true }, Cancel);
        await Originals.MoveAsync("copy.jpg", "moved.jpg", cancellationToken: Cancel);
        var preview = await server.GetAsync("/v1/originals:preview?path=PATH", "moved.jpg");
        using var other = new MemoryStream(Shop.Image("other"));

        Assert.Null((await Originals.UploadAsync("moved.jpg", other, cancellationToken: Cancel)).FocalPoint);

        var entry = await Originals.Trash.ListAsync(new() { Prefix = "moved.jpg" }, Cancel).SingleAsync(Cancel);
        Assert.Equal(preview, await server.GetAsync("/v1/originals:preview?id=PATH", entry.Id));
        using var restored =
            await Http.PostAsJsonAsync("/v1/originals:restore", new { entry.Id, overwrite = true }, Cancel);
        Assert.Equal(Spot, (await Originals.FindAsync("moved.jpg", Cancel))!.FocalPoint);
        using var gone = await Http.GetAsync("/v1/originals:preview?id=" + entry.Id, Cancel);
        Assert.Equal(HttpStatusCode.NotFound, gone.StatusCode);
    }

    [Theory]
    [InlineData("""{"path": "spot.jpg"}""", "bad-parameter")]
    [InlineData("""{"path": "spot.jpg", "focalPoint": {"x": 30, "y": 0.5}}""", "bad-parameter")]
    [InlineData("""{"path": "spot.jpg", "focalPoint": {"x": 0.3, "top": 0.5}}""", "bad-parameter")]
    [InlineData("""{"path": "spot.jpg", "focalPoint": {"x": null, "y": 0.5}}""", "bad-parameter")]
    [InlineData("""{"path": "spot.jpg", "focalPoint": "0.3,0.5"}""", "bad-parameter")]
    [InlineData("""{"path": "missing.jpg", "focalPoint": null}""", "original-not-found")]
    public async Task InvalidRequest_ChangesNothing(string body, string code)
    {
        using var content = new StringContent(body, null, "application/json");

        using var response = await Http.PostAsync("/v1/originals:set-focal-point", content, Cancel);

        Assert.EndsWith(":" + code, $"{(await response.Content.ReadFromJsonAsync<JsonNode>(Cancel))!["type"]}");
        Assert.Equal(Spot, (await Originals.FindAsync("spot.jpg", Cancel))!.FocalPoint);
    }

    [Fact]
    public async Task Command_SetsShowsAndRemovesThePoint()
    {
        using var shop = new Shop(server.Service.Address, "commands");
        await shop.StoreAsync(Shop.Decomposed);

        await shop.RunAsync(0, "focus", Shop.Composed, "0.25,1");

        Assert.Equal(new(0.25, 1), (await shop.Originals.FindAsync(Shop.Decomposed, Cancel))!.FocalPoint);
        await shop.RunAsync(2, "focus", Shop.Composed, "25,100");
        await shop.RunAsync(1, "focus", "missing.jpg");
        Assert.Equal("0.25,1\n", await shop.RunAsync(0, "focus", Shop.Composed));
        Assert.Equal("none\n", await shop.RunAsync(0, "focus", Shop.Composed, "none"));
    }

    [Fact]
    public async Task CopyCommand_OntoTheSameFileWithoutThePoint_NeedsOverwrite()
    {
        using var shop = new Shop(server.Service.Address, "copies");
        await shop.StoreAsync("a.jpg");
        await shop.RunAsync(0, "copy", "a.jpg", "b.jpg");
        await shop.RunAsync(0, "focus", "a.jpg", "0.25,1");

        await shop.RunAsync(1, "copy", "a.jpg", "b.jpg");
        await shop.RunAsync(0, "copy", "a.jpg", "b.jpg", "--overwrite");
        await shop.RunAsync(0, "copy", "a.jpg", "b.jpg");

        Assert.Equal("0.25,1\n", await shop.RunAsync(0, "focus", "b.jpg"));
    }
}
