using CsCheck;
using Millrace.Imaging.Formats;
using Millrace.Imaging.Transforms;

namespace Millrace.Imaging.Tests.Transforms;

public sealed class TransformParserTests
{
    [Fact]
    public void Parse_WithArbitraryText_ReturnsEitherTransformOrError() =>
        Gen.OneOf(Gen.String, Gen.String["&=?%+,.#0129abwidthfcropgravity"], Garbled()).Sample(query =>
        {
            var parsing = TransformParser.Parse(query);

            Assert.True(parsing.Value?.Transform is null ^ parsing.Error is null);
            Assert.NotNull(parsing.Value?.Transform.ToString() ?? parsing.Error?.ToString());
        }, iter: 20_000);

    [Fact]
    public void Parse_WithArbitraryValue_NeverThrows() =>
        Gen.Select(Gen.OneOf([.. TransformParameters.All.Select(p => p.Name)]), Gen.String).Sample((name, value) =>
        {
            var parsing = TransformParser.Parse([new(name, value)]);

            if (parsing.Error is { } refusal) Assert.Equal(name, refusal.Parameter);
        }, iter: 20_000);

    [Fact]
    public void Parse_WithEveryValueType_ReadsEachValue()
    {
        var parsing = TransformParser.Parse("?width=300&height=200&fit=cover&enlarge=true&dpr=2&crop=1,2,30%25,40.5%25"
            + "&gravity=25%25%2C75%25&auto-orient=false&rotate=90&flip=horizontal&trim=12&padding=1,2"
            + "&background=%23102030"
            + "&blur=1.5&sharpen=2&pixelate=3&grayscale=1&watermark=upload&watermark-gravity=south-east"
            + "&watermark-opacity=50&watermark-scale=25&watermark-margin=4&format=webp&quality=70&effort=4"
            + "&metadata=copyright&color=keep&frames=5");

        var expected = new Transform
        {
            Width = 600,
            Height = 400,
            Fit = Fit.Cover,
            Enlarge = true,
            Crop = new Crop(new Extent(1), new Extent(2), new Extent(3_000, true), new Extent(4_050, true)),
            Gravity = new Gravity(GravityKind.Point, 2_500, 7_500, Focus: true),
            AutoOrient = false,
            Rotate = 90,
            Flip = Flip.Horizontal,
            Trim = 12,
            Padding = new Padding(2, 4, 2, 4),
            Background = new Color(16, 32, 48),
            Blur = 1.5m,
            Sharpen = 2,
            Pixelate = 3,
            Grayscale = true,
            Watermark = new Watermark("upload")
            {
                Gravity = new Gravity(GravityKind.Point, 10_000, 10_000),
                OpacityPercent = 50,
                ScalePercent = 25,
                Margin = 8,
            },
            Format = ImageFormat.Webp,
            Quality = 70,
            Effort = 4,
            Metadata = MetadataPolicy.Copyright,
            Color = ColorPolicy.Keep,
            FramesMax = 5,
        };
        Assert.Equal(expected, parsing.Value?.Transform);
    }

    [Theory]
    [InlineData("")]
    [InlineData("?")]
    [InlineData("&&")]
    [InlineData("fit=inside&enlarge=false&extend=false&dpr=1&gravity=center&watermark-margin=0&watermark-opacity=100")]
    [InlineData("progressive=false&lossless=0&animation=keep")]
    public void Parse_WithOnlyDefaults_ReturnsEmptyTransform(string query) =>
        Assert.Equal(Transform.None, TransformParser.Parse(query).Value?.Transform);

    [Fact]
    public void Parse_WithEscapesAndPlusSigns_DecodesThem()
    {
        var parsing = TransformParser.Parse("%77idth=3%30%30&fit=+inside");

        Assert.Equal(
            new TransformError(
                "fit", " inside", "inside, cover, contain, fill, stretch, cover-down, auto, outside or scale-down"),
            parsing.Error);
    }

    [Theory]
    [InlineData("width=%3", "width", "%3")]
    [InlineData("width=%zz", "width", "%zz")]
    [InlineData("crop=10%,20%", "crop", "10%,20%")]
    [InlineData("wi%dth=1", "wi%dth", "1")]
    [InlineData("width=%ff", "width", "%ff")]
    public void Parse_WithMalformedEscape_ReportsEncodingError(string query, string name, string value) => Assert.Equal(
        new TransformError(name, value, "percent-encoded UTF-8, with a literal percent sign written as %25"),
        TransformParser.Parse(query).Error);

    [Fact]
    public void Parse_WithUnknownParameter_ListsKnownParameters()
    {
        var refusal = TransformParser.Parse("Width=300").Error!;

        Assert.Equal("Width", refusal.Parameter);
        Assert.All(TransformParameters.All, p => Assert.Contains(p.Name, refusal.Allowed, StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("w", "width")]
    [InlineData("WIDTH", "width")]
    [InlineData("widht", "width")]
    [InlineData("fm", "format")]
    public void Parse_WithUnknownParameter_SuggestsSimilarName(string name, string meant)
    {
        var refusal = TransformParser.Parse($"{name}=300").Error!;

        Assert.Equal($"Unknown parameter '{name}'. Did you mean '{meant}'?", refusal.ToString());
    }

    [Theory]
    [InlineData("format=JPG", "format=jpeg")]
    [InlineData("width=9&height=9&fit=Cover", "width=9&height=9&fit=cover")]
    public void Parse_WithUppercaseValue_AcceptsValue(string query, string canonical) =>
        Assert.Equal(canonical, TransformParser.Parse(query).Value?.Transform.ToString());

    [Fact]
    public void Parse_WithDuplicateParameter_RejectsSecondValue() => Assert.Equal(
        "width: '301' is not allowed; use each parameter only once.",
        TransformParser.Parse("width=300&width=301").Error!.ToString());

    [Fact]
    public void Parse_WhenTooLong_ReportsLimitAndTruncatesValue()
    {
        var value = new string('1', TransformParser.QueryLengthMax);

        var query = TransformParser.Parse("width=" + value).Error!;
        var pair = TransformParser.Parse([new("width", value)]).Error!;

        Assert.Equal(new TransformError("query", ("width=" + value)[..100], "at most 4096 characters in total"), query);
        Assert.Equal(new TransformError("width", value[..100], "at most 4096 characters in total"), pair);
    }

    private static Gen<string> Garbled() => Gen.Select(TransformGen.Query, Gen.Int[0, 200], Gen.Char,
        (query, index, garble) => query.Length == 0 ? query : query.Insert(index % query.Length, garble.ToString()));
}
