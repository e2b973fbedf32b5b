using Microsoft.Extensions.DependencyInjection;
using Millrace.Core.Objects;
using Millrace.Imaging.Conversions;
using static Millrace.Edge.Tests.Originals.OriginalsServer;
using static Millrace.Edge.Tests.Originals.TusClient;

namespace Millrace.Edge.Tests.Originals;

public sealed class TusTests
{
    private const int Part = 256 * 1024;

    [Theory]
    [InlineData(300)]
    [InlineData(100 + Part)]
    [InlineData(1_500_000)]
    public async Task Upload_OnTwoEdgesAfterTheUrlHasExpired_StoresTheOriginalAndNoParts(int bytes)
    {
        await using var first = await StartAsync();
        await using var second = await StartAsync(null, services => services.AddSingleton<IObjectStore>(first.Store));
        var (image, url) = (CreateImage(bytes), await first.SignAsync(new { path = "a" }));
        var upload = await CreateAsync(first, url, bytes, ("Upload-Metadata", "filename YS5wbmc=,private"));
        var started = await upload.PatchAsync(0, image[..100]);
        second.Keys.Server.Parts.Time.Shift(TimeSpan.FromHours(1));
        upload = upload with { Server = second };

        var head = await upload.SendAsync("HEAD");
        var finished = await upload.PatchAsync(100, image[100..]);

        Assert.Equal((204, "100"), (started.Status, started.Header("Upload-Offset")));
        string[] names = ["Tus-Resumable", "Upload-Offset", "Upload-Length", "Upload-Metadata", "Cache-Control"];
        Assert.Equal(["1.0.0", "100", $"{bytes}", "filename YS5wbmc=,private", "no-store"], names.Select(head.Header));
        Assert.Equal(("204", $"{bytes}"), (finished.Outcome, finished.Header("Upload-Offset")));
        Assert.Equal(image, (await first.SendAsync("GET", "/v1/originals/a")).Body);
        Assert.Equal(bytes, await upload.ReadOffsetAsync());
        Assert.DoesNotContain(first.Store.Keys, key => key.Split('/')[0] is "original-parts" or "original-uploads");
        Assert.Equal("403 upload-url-expired", (await PostAsync(second, url, bytes)).Outcome);
    }

    // A client remembers its upload, and would report success although the path has lost the file.
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task FinishedUpload_AfterItsOriginalWasReplacedOrDeleted_MustBeRepeated(bool isReplaced)
    {
        await using var server = await StartAsync();
        var (image, url) = (CreateImage(999), await server.SignAsync(new { path = "a" }));
        var upload = await CreateAsync(server, url, image.Length);
        await upload.PatchAsync(0, image);
        Assert.Equal(204, (await upload.SendAsync("HEAD")).Status);

        await (isReplaced ? server.PutAsync("a", 2) : server.SendAsync("DELETE", "/v1/originals/a"));

        Assert.Equal(404, (await upload.SendAsync("HEAD")).Status);
    }

    [Theory]
    [InlineData(true, "204")]
    [InlineData(false, "409 upload-offset-mismatch")]
    public async Task Patch_WhenAnotherRequestStoresAPartFirst_ContinuesOnlyAfterTheSameBytes(bool same, string outcome)
    {
        await using var server = await StartAsync();
        var image = CreateImage(2 * Part);
        var upload = await CreateAsync(server, await server.SignAsync(new { path = "a" }), image.Length);
        server.Store.OnPut = async _ =>
        {
            server.Store.OnPut = null;
            await upload.PatchAsync(0, same ? image[..999] : new byte[999]);
        };

        // The server would close the connection if a rejected body had a large unread rest.
        var reply = await upload.PatchAsync(0, image[..(Part + 5)]);

        Assert.Equal((outcome, same ? Part + 5 : 999), (reply.Outcome, await upload.ReadOffsetAsync()));
        if (!same) return;
        await upload.PatchAsync(Part + 5, image[(Part + 5)..]);
        Assert.Equal(image, (await server.SendAsync("GET", "/v1/originals/a")).Body);
    }

    [Fact]
    public async Task Upload_WhenTheEdgeDiesAtAnyWrite_IsCompleteOnlyWithItsOriginalAndCanBeResumed()
    {
        await using var server = await StartAsync();
        var image = CreateImage(Part + 300);
        for (var step = 1; ; step++)
        {
            var url = await server.SignAsync(new { path = $"{step}", overwrite = false });
            var upload = await CreateAsync(server, url, image.Length);
            server.Store.Heal();
            server.Store.Failure = new(step, Happens: true, Lasts: true);
            var reply = await upload.PatchAsync(0, image);
            server.Store.Heal();

            var offset = await upload.ReadOffsetAsync();
            if (offset < image.Length) Assert.Equal("204", (await upload.PatchAsync(offset, image[offset..])).Outcome);

            Assert.Equal(image, (await server.SendAsync("GET", $"/v1/originals/{step}")).Body);
            if (reply.Status == 204) break;
            Assert.Equal("503 store-unavailable", reply.Outcome);
        }
    }

    [Fact]
    public async Task Upload_ThatBreaksARuleOfTheUrl_IsRejectedAndDeleted()
    {
        var decoder = new FakeConverter((request, token) => VersionEcho.GetVersion(request.Source.Span) == 13
            ? Task.FromResult(ConversionOutcome.From(ConversionFailure.Damaged, "The image data is corrupt."))
            : VersionEcho.ConvertAsync(request, token));
        await using var server = await StartAsync(null, services => services.AddSingleton<IConverter>(decoder));
        string[] formats = ["png"];
        var url = await server.SignAsync(new { path = "a", formats, pixelsMax = 1200, bytesMax = 300 });

        Assert.Equal("413 too-many-bytes", (await PostAsync(server, url, 301)).Outcome);
        Assert.Equal("400 empty-body", (await PostAsync(server, url, 0)).Outcome);
        Assert.Equal("415 format-not-allowed 404", await UploadAsync(FakeImages.Gif(1, 1, 1)));
        Assert.Equal("422 too-many-pixels 404", await UploadAsync(FakeImages.Png(41)));
        Assert.Equal("422 damaged 404", await UploadAsync(FakeImages.Png(13)));
        Assert.Equal("204 204", await UploadAsync(FakeImages.Png()));
        Assert.Equal("403 upload-url-used 404", await UploadAsync(FakeImages.Png(39)));
        Assert.DoesNotContain(server.Store.Keys, key => key.StartsWith("original-parts/", StringComparison.Ordinal));

        async Task<string> UploadAsync(byte[] image)
        {
            var upload = await CreateAsync(server, url, image.Length);
            await upload.PatchAsync(0, image[..9]);
            return $"{(await upload.PatchAsync(9, image[9..])).Outcome} {(await upload.SendAsync("HEAD")).Status}";
        }
    }

    [Fact]
    public async Task Request_ThatViolatesTheProtocol_ChangesNothing()
    {
        await using var server = await StartAsync();
        var (url, otherUrl) = (await server.SignAsync(new { path = "a" }), await server.SignAsync(new { path = "a" }));
        var upload = await CreateAsync(server, url, 200);
        await upload.PatchAsync(0, new byte[10]);
        var chunked = FakeImages.Chunked(new byte[191]);
        chunked.Headers.ContentType = new(PatchType);
        var foreign = upload with { Target = otherUrl + upload.Target[url.Length..] };

        var old = await server.SendAnonymouslyAsync("DELETE", upload.Target, null, ("Tus-Resumable", "0.2.2"));

        Assert.Equal(("412 tus-version-unsupported", "1.0.0"), (old.Outcome, old.Header("Tus-Version")));
        Assert.Equal("409 upload-offset-mismatch", (await upload.PatchAsync(0, new byte[10])).Outcome);
        Assert.Equal("409 upload-offset-mismatch", (await upload.PatchAsync(11, new byte[10])).Outcome);
        Assert.Equal("400 bad-parameter", (await upload.PatchAsync(-1, new byte[10])).Outcome);
        Assert.Equal("415 unsupported-media-type", (await upload.PatchAsync(10, FakeImages.Body())).Outcome);
        Assert.Equal("413 too-many-bytes", (await upload.PatchAsync(10, new byte[191])).Outcome);
        Assert.Equal("413 too-many-bytes", (await upload.PatchAsync(10, chunked)).Outcome);
        Assert.Equal("404 resumable-upload-not-found", (await foreign.SendAsync("DELETE")).Outcome);
        Assert.Equal("400 bad-parameter", (await upload.SendAsync("POST", ("Upload-Defer-Length", "1"))).Outcome);
        Assert.Equal(400, (await PostAsync(server, url, 200, ("Upload-Metadata", new('a', 5000)))).Status);
        Assert.Equal(10, await upload.ReadOffsetAsync());
    }

    [Theory]
    [InlineData("partial")]
    [InlineData("final;a b")]
    public async Task Creation_OfAParallelUpload_NamesTheHeader(string concat)
    {
        await using var server = await StartAsync();

        var reply = await PostAsync(server, await server.SignAsync(new { path = "a" }), 200, ("Upload-Concat", concat));

        Assert.Equal("400 bad-parameter", reply.Outcome);
        Assert.Contains("parallelUploads", reply.Text, StringComparison.Ordinal);
    }

    // FilePond sends this request to undo an upload.
    [Fact]
    public async Task Delete_OfTheSignedUrl_IsNotMistakenForTus()
    {
        await using var server = await StartAsync();

        var reply = await server.SendAnonymouslyAsync("DELETE", await server.SignAsync(new { path = "a" }));

        Assert.Equal("405 method-not-allowed", reply.Outcome);
    }

    [Fact]
    public async Task Page_OfAnOriginWithItsOwnPolicy_CanUseEveryMethodAndHeader()
    {
        var origin = ("Origin", "https://shop.example");
        await using var server = await StartAsync(null, null, ("Pictures:AllowOrigins:0", origin.Item2));
        var url = await server.SignAsync(new { path = "a", bytesMax = 500 });

        var preflight =
            await server.SendAnonymouslyAsync("OPTIONS", url, null, origin, ("Access-Control-Request-Method", "PATCH"));
        var options = await server.SendAnonymouslyAsync("OPTIONS", url, null, origin);

        Assert.Equal("PUT,POST,HEAD,PATCH,DELETE", preflight.Header("Access-Control-Allow-Methods"));
        string[] names = ["Tus-Version", "Tus-Extension", "Tus-Max-Size"];
        Assert.Equal(["1.0.0", "creation,expiration,termination", "500"], names.Select(options.Header));
        Assert.Superset(
            new HashSet<string> { "Location", "Upload-Offset", "Upload-Length", "Upload-Expires" },
            options.Header("Access-Control-Expose-Headers").Split(',').ToHashSet());
    }
}
