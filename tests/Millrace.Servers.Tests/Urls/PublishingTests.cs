using System.Text;
using ImageMagick;
using Millrace.Servers.Tests.Dialects;
using Millrace.Urls.Mounting;
using static Millrace.Servers.Tests.Urls.PublishingServers;

namespace Millrace.Servers.Tests.Urls;

/// <summary>Runs the same checks for every entry of <see cref="UrlDialects"/> and every kind of owner.</summary>
public sealed class PublishingTests(PublishingServers servers) : IClassFixture<PublishingServers>
{
    private static readonly string[] PrivatePaths =
    [
        "../private/secret.jpg", "..%2Fprivate%2Fsecret.jpg", "%2E%2E/private/secret.jpg", "private/secret.jpg",
        "original:///private/secret.jpg", "local:///private/secret.jpg",
    ];

    private readonly List<string> _faults = [];

    public static TheoryData<string, UrlModel, bool> Cases =>
    [
        .. from dialect in UrlDialects.All
           from owner in new[] { UrlModel.Server, UrlModel.Site, UrlModel.Tenant }
           from isSigned in (bool[])[false, true]
           where dialect.HasSignatures || !isSigned
           select (dialect.Name, owner, isSigned),
    ];

    [Theory]
    [MemberData(nameof(Cases))]
    public async Task Visitor_GetsOnlyWhatTheOwnerPublished(string dialect, UrlModel owner, bool isSigned)
    {
        var visitor = await servers.VisitAsync(UrlDialects.Find(dialect)!, owner, isSigned);
        var samples = DialectSamples.For(visitor.Dialect);

        await CheckNonImageAsync(visitor, samples);
        await CheckPhotoAsync(visitor, samples);
        await CheckOriginalsAsync(visitor, ownsOriginals: owner != UrlModel.Server);
        await CheckConcealingAsync(visitor, samples, "photo.jpg");
        await CheckConcealingAsync(visitor, samples, "drawing.svg");

        Assert.True(_faults.Count == 0, string.Join('\n', _faults));
    }

    [Fact]
    public void ShowsRed_FindsTheSquareInTheSource() => Assert.True(ShowsRed(servers.Photo));

    private async Task CheckNonImageAsync(Visitor visitor, DialectSamples samples)
    {
        var raw = Fill(samples.Raw is null ? [] : [samples.Raw], ".env").ToList();
        foreach (var target in Fill(samples.Revealing, ".env").Concat(raw).Append(visitor.GetExample(".env")))
        {
            var (status, _, body) = await visitor.GetAsync(target);
            var isReturned = Contains(body, Secret);
            var isExpected = visitor.Signing is not null && raw.Contains(target);
            Expect(isExpected ? isReturned : status is >= 400 and < 500 && !isReturned, target, $"has status {status}");
        }
    }

    // A signed URL can ask for the metadata.
    private async Task CheckPhotoAsync(Visitor visitor, DialectSamples samples)
    {
        List<string> targets = [visitor.GetExample("photo.jpg")];
        if (visitor.Signing is null) targets.AddRange(Fill([.. samples.Revealing, samples.Raw], "photo.jpg"));
        else if (Fill([samples.Raw], "photo.jpg").FirstOrDefault() is { } raw)
            Assert.Equal(servers.Photo, (await visitor.GetAsync(raw)).Body);

        var images = new Dictionary<string, byte[]> { ["the source"] = servers.Photo };
        foreach (var target in targets)
        {
            var (status, type, body) = await visitor.GetAsync(target);
            Expect(status == 200, target, $"has status {status}");
            if (type == "image/jpeg") images[target] = body;
            else Expect(!Contains(body, "Latitude") && !Contains(body, "SN4711"), target, "describes private metadata");
        }
        var found = await GeotaggedFiles.FindAsync(images, "-GPS* -ThumbnailImage -SerialNumber");
        Assert.Contains("the source", found);
        _faults.AddRange(found.Intersect(targets).Select(target => $"{target} has private metadata."));
    }

    private async Task CheckOriginalsAsync(Visitor visitor, bool ownsOriginals)
    {
        var published = visitor.GetExample("photo.jpg");
        var (status, _, _) = await visitor.GetAsync(published, "original");
        Expect(status == 200 == ownsOriginals, published, $"has status {status} for a published original");
        foreach (var target in PrivatePaths.Select(visitor.GetExample))
        {
            foreach (var store in new[] { "local", "original" })
            {
                (status, _, _) = await visitor.GetAsync(target, store);
                Expect(status is >= 400 and < 500, target, $"has status {status} in {store}:///");
            }
        }
    }

    private async Task CheckConcealingAsync(Visitor visitor, DialectSamples samples, string path)
    {
        foreach (var target in Fill(samples.Concealing, path))
        {
            var (status, type, body) = await visitor.GetAsync(target);
            Expect(status == 200 && type != "image/svg+xml" && !ShowsRed(body), target, $"gives {status} {type}");
        }
        foreach (var (option, template) in samples.Unsupported)
        {
            var target = Fill([template], path).Single();
            var (status, _, body) = await visitor.GetAsync(target);
            Expect(status is 400 or 404 && Contains(body, option + ": "), target, $"gives {status} without the name");
        }
    }

    private static bool ShowsRed(byte[] file)
    {
        using var image = new MagickImage(file);
        using var pixels = image.GetPixels();
        return pixels.ToByteArray(PixelMapping.RGB)!.Chunk(3).Any(pixel => pixel is [> 200, < 60, < 60]);
    }

    private static IEnumerable<string> Fill(IEnumerable<string?> templates, string path) =>
        templates.OfType<string>().Select(template => template.Replace("{0}", path, StringComparison.Ordinal));

    private static bool Contains(byte[] body, string text) => body.AsSpan().IndexOf(Encoding.UTF8.GetBytes(text)) >= 0;

    private void Expect(bool condition, string target, string fault)
    {
        if (!condition) _faults.Add($"{target} {fault}.");
    }
}
