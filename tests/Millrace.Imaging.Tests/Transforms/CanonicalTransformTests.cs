using CsCheck;
using Millrace.Imaging.Formats;
using Millrace.Imaging.Transforms;

namespace Millrace.Imaging.Tests.Transforms;

public sealed class CanonicalTransformTests
{
    [Fact]
    public void Normalize_IsIdempotent() =>
        TransformGen.Transforms.Sample(
            transform => Assert.Equal(transform, CanonicalTransform.Normalize(transform)), iter: 5_000);

    [Fact]
    public void WithFormat_WithAnyFormat_ReturnsParsableTransform() =>
        Gen.Select(TransformGen.Transforms, TransformGen.OutputFormats).Sample((transform, format) =>
        {
            var resolved = CanonicalTransform.WithFormat(transform, format);

            Assert.Equal(resolved, TransformParser.Parse(resolved.ToString()).Value?.Transform);
        }, iter: 10_000);

    [Fact]
    public void WithFormat_DropsUnsupportedOptions()
    {
        var transform = TransformParser.Parse("format=auto&progressive=1&quality=70&lossless=1&frames=3")
            .Value!.Transform;

        var texts = ImageFormats.OutputFormats.Select(
            format => CanonicalTransform.WithFormat(transform, format).ToString());

        Assert.Equal(
            [
                "format=jpeg&quality=70&progressive=true",
                "format=png&progressive=true&frames=3",
                "format=webp&lossless=true&frames=3",
                "format=avif&lossless=true",
                "format=gif&progressive=true&frames=3",
                "format=tiff",
                "format=heic&lossless=true",
                "format=jxl&lossless=true",
                "format=bmp",
                "format=ico",
            ],
            texts);
    }

    [Fact]
    public void WithFormat_MatchesExplicitFormat()
    {
        var resolved = CanonicalTransform.WithFormat(
            TransformParser.Parse("format=auto&width=300").Value!.Transform, ImageFormat.Webp);

        Assert.Equal(TransformParser.Parse("format=webp&width=300").Value?.Transform, resolved);
    }

    [Fact]
    public void Normalize_WithRotationsAndFlips_YieldsEightOrientations()
    {
        var all =
            from quarters in Enumerable.Range(0, 4)
            from flip in Enum.GetValues<Flip>()
            select CanonicalTransform.Normalize(new Transform { Rotate = quarters * 90, Flip = flip });

        Assert.Equal(8, all.Distinct().Count());
    }
}
