using System.Text;
using CsCheck;
using Millrace.Fuzz;
using Millrace.Imaging.Formats;
using Millrace.Imaging.Tests;
using Millrace.Imaging.Transforms;
using Millrace.Urls.Cloudflare;

namespace Millrace.Urls.Tests.Cloudflare;

public sealed class CloudflareDialectTests
{
    private const string Prefix = "/cdn-cgi/image/";

    private static readonly CloudflareDialect Dialect = new();

    private static readonly Gen<string> Options = DialectTesting.Pick(
        "w=#", "h=#", "w=#,h=#", "w=(m=auto,dt=#)", "dpr=0.#", "dpr=#", "fit=cover", "fit=pad", "fit=scale-up",
        "fit=squeeze", "fit=aspect-crop", "fit=crop", "g=auto", "g=left", "g=0.#x0.#", "q=#", "q=100", "f=auto",
        "f=json", "f=png", "f=webp", "anim=false", "flip=h", "flip=hv", "rotate=90", "rotate=180", "blur=0.#",
        "blur=#", "sharpen=#", "brightness=#.#", "contrast=#.#", "saturation=0.#", "trim=#;#;#;#", "trim=border",
        "trim.width=#", "trim.top=#", "trim.border.tolerance=#", "trim.border.color=transparent",
        "background=rgba(#,#,#,0.#)", "background=hsl(#,#,#)", "x=(", "=", "%").Array[0, 5]
        .Select(options => $"{Prefix}{string.Join(',', options)}/a.jpg");

    [Theory]
    [InlineData("w=9,h=9,fit=cover,g=top", "width=9&height=9&fit=cover&enlarge=true&gravity=north")]
    [InlineData("w=9,h=9,fit=crop,g=(x=0.1,y=1)", "width=9&height=9&fit=cover&gravity=10%25,100%25")]
    [InlineData("w=9,h=9,fit=crop,g=auto", "width=9&height=9&fit=cover&gravity=smart")]
    [InlineData("w=9,h=9,fit=pad,g=left", "width=9&height=9&fit=contain&background=fff")]
    [InlineData("flip=h,rotate=90", "rotate=90&flip=vertical")]
    [InlineData("blur=5,sharpen=1,anim=false", "blur=2.5&sharpen=1&frames=1")]
    [InlineData("brightness=0.5,contrast=0,saturation=0", "contrast=0.5&brightness=-64&saturation=0")]
    [InlineData("background=%23f008", "background=ff000088")]
    [InlineData("background=rebeccapurple", "background=663399")]
    [InlineData("background=rgb%28240%2C40%2C145%29", "background=f02891")]
    [InlineData("background=rgb(100%25%200%200%20%2F%2020%25)", "background=ff000033")]
    [InlineData("background=hsl(210,50%25,40%25)", "background=336699")]
    [InlineData("trim=border,trim.border.keep=7", "trim=10&trim-margin=7")]
    [InlineData("trim=border,trim.border.color=white,trim.border.tolerance=5", "trim=5&trim-color=fff")]
    public void Parse_WithOptions_SetsTheTransform(string options, string query)
    {
        var url = Dialect.ReadImage($"{Prefix}{options}/a.jpg");

        Assert.Equal(TransformParser.Parse("metadata=copyright&" + query).Value?.Transform, url.Transform);
        Assert.Empty(url.IgnoredOptions);
    }

    [Theory]
    [InlineData("width=,height=,quality=85", "quality=85", "width= height=")]
    [InlineData("w=9,w=,fit=,format=,background=", "w=9", "w= fit= format= background=")]
    [InlineData("w=(m=auto,dt=)", "w=auto", "width=auto")]
    public void Parse_WithEmptyValues_TreatsTheOptionsAsUnset(string options, string same, string ignored)
    {
        var rules = DialectTesting.Local with { MountOptions = new(["width", "quality=85"]) };

        var url = Dialect.ReadImage($"{Prefix}{options}/a.jpg", rules);

        Assert.Equal(Dialect.ReadImage($"{Prefix}{same}/a.jpg").Transform, url.Transform);
        Assert.Equal(ignored.Split(' '), url.IgnoredOptions);
    }

    [Theory]
    [InlineData("f=auto", "image/webp", "format=webp&quality=85&or-source=true")]
    [InlineData("f=auto", "*/*", "format=jpeg&quality=85&progressive=true&or-source=true")]
    [InlineData("q=low", "image/webp", "format=jpeg&quality=50&progressive=true&or-source=true")]
    [InlineData("f=jpeg", "", "format=jpeg&quality=85&progressive=true")]
    [InlineData("f=baseline-jpeg", "", "format=jpeg&quality=85")]
    [InlineData("f=webp,q=100", "", "format=webp&lossless=true")]
    public void Resolve_SelectsTheEncoding(string options, string accept, string query) => Assert.Equal(
        TransformParser.Parse(query).Value?.Transform,
        Dialect.ReadImage($"{Prefix}metadata=none,{options}/a").ResolveTransform(accept, new(ImageFormat.Jpeg, 9, 9)));

    [Theory]
    [InlineData("local:///", "a%20b.jpg?v=1", "local:///a b.jpg")]
    [InlineData("https://example.com/", "/a%20b.jpg?v=1", "https://example.com/a%20b.jpg?v=1")]
    [InlineData("local:///", "https://example.com/a%2Fb.jpg?v=1", "https://example.com/a%2Fb.jpg?v=1")]
    [InlineData("", "https%3A%2F%2Fexample.com%2Fa.jpg", "https://example.com/a.jpg")]
    public void Parse_ResolvesTheSource(string baseUrl, string path, string source) =>
        Assert.Equal(source, Dialect.ReadImage($"{Prefix}w=1/{path}", new() { BaseUrl = baseUrl }).Source);

    [Theory]
    [InlineData("w=1", "path")]
    [InlineData("/a.jpg", "options")]
    [InlineData("photos/a.jpg", "options")]
    [InlineData("w=-1/a.jpg", "w")]
    [InlineData("height=1px/a.jpg", "height")]
    [InlineData("fit=fill/a.jpg", "fit")]
    [InlineData("g=2x0/a.jpg", "g")]
    [InlineData("zoom=2/a.jpg", "zoom")]
    [InlineData("background=window/a.jpg", "background")]
    [InlineData("w=1/../a.jpg", "source")]
    [InlineData("w=1/cdn-cgi/image/w=2/a.jpg", "source")]
    public void Parse_WithInvalidUrl_NamesThePart(string path, string option)
    {
        var result = Dialect.Parse(Prefix + path, DialectTesting.Unsigned, DialectTesting.Local);

        Assert.Equal(option, Assert.IsType<InvalidUrl>(result).Error.Option);
    }

    [Theory]
    [InlineData("segment=foreground", "segment=foreground")]
    [InlineData("w=auto", "width=auto")]
    [InlineData("fit=(mode=cover,upscale=generate)", "upscale=generate")]
    [InlineData("trim=border,trim.top=1", "trim=border")]
    public void Parse_WithUnsupportedOption_ReportsIt(string options, string ignored) =>
        Assert.Equal([ignored], Dialect.ReadImage($"{Prefix}{options}/a.jpg").IgnoredOptions);

    [Theory]
    [InlineData(4_000)]
    [InlineData(300_000, Traits = ["Length", "long"])]
    public void Parse_WithRandomTarget_KeepsTheInvariants(int targets) =>
        DialectTesting.FillNumbers(Options).Sample(Check, iter: targets, seed: DialectTesting.Seed, threads: 1);

    [Fact]
    public void Parse_WithArbitraryText_KeepsTheInvariants() =>
        Gen.OneOf(Gen.String, Gen.String["/wh=,();.%2019"]).Select(text => Prefix + text)
            .Sample(Check, iter: 2_000, seed: DialectTesting.Seed, threads: 1);

    [Fact]
    public void Parse_WithFuzzSeeds_KeepsTheInvariants() =>
        Assert.All(Corpus.FuzzSeeds("cloudflare"), seed => Check(Encoding.UTF8.GetString(seed)), throwIfEmpty: true);

    private static void Check(string target) => DialectInvariants.Check(Dialect, target);
}
