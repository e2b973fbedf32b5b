using Millrace.Imaging.Conversions;
using Millrace.Imaging.Formats;
using Millrace.Imaging.Routes;
using Millrace.Imaging.Transforms;

namespace Millrace.Imaging.Tests.Routes;

public sealed class RouteTests
{
    [Theory]
    [InlineData("jpeg", "width=300&metadata=copyright&progressive=true", "fast", "none")]
    [InlineData("jpeg", "crop=1,1,900,900&sharpen=1&padding=3&rotate=90&format=webp", "fast", "none")]
    [InlineData("webp", "width=300&height=300&fit=cover&gravity=smart", "fast", "none")]
    [InlineData("jpeg", "width=300&format=png", "fast_scaler", "output_format")]
    [InlineData("jpeg", "width=300&effort=9", "fast", "none")]
    [InlineData("jpeg", "width=300&trellis=true", "fast_scaler", "encoder_option")]
    [InlineData("jpeg", "width=3000&enlarge=true&height=100", "fast", "none")]
    [InlineData("jpeg", "width=4000&enlarge=true&sharpen=1", "fast", "none")]
    [InlineData("jpeg", "width=4000&enlarge=true&format=webp", "fast", "none")]
    [InlineData("jpeg", "width=4000&enlarge=true&blur=2", "fast_encoder", "size")]
    [InlineData("jpeg", "width=4000&enlarge=true&format=avif", "general", "size")]
    [InlineData("jpeg", "width=4000&enlarge=true&trellis=true", "general", "size")]
    [InlineData("jpeg", "width=6000&enlarge=true&format=webp", "general", "size")]
    [InlineData("webp", "width=2100&enlarge=true", "fast_encoder", "not_reduced")]
    [InlineData("jpeg", "format=png", "general", "not_reduced")]
    [InlineData("jpeg", "width=300&trim=5", "fast_encoder", "geometry")]
    [InlineData("jpeg", "width=300&rotate=10", "fast_encoder", "geometry")]
    [InlineData("jpeg", "width=300&metadata=keep", "fast_scaler", "metadata")]
    [InlineData("jpeg", "width=4000&enlarge=true&color=keep&metadata=keep", "fast", "none")]
    [InlineData("jpeg", "width=4000&enlarge=true&metadata=keep&format=avif", "general", "size")]
    [InlineData("jpeg", "width=4000&enlarge=true&watermark=upload", "fast", "none")]
    [InlineData("webp", "width=300&metadata=keep", "general", "metadata")]
    [InlineData("png", "width=300", "general", "lossless_output")]
    [InlineData("tiff", "width=300&format=jpeg", "fast", "none")]
    [InlineData("bmp", "width=300&format=jpeg", "fast_encoder", "source_format")]
    public void Choose_NamesTheRouteAndTheFirstReason(string source, string query, string name, string reason)
    {
        var transform = TransformParser.Parse(query).Value!.Transform;
        var format = ImageFormats.ParseSource(source)!.Value;

        var route = Route.Choose(transform, new(new(format, 2000, 1500), transform.GetOutputFormat(format)));

        Assert.Equal((name, reason), (route.Name, route.Reason.Name()));
    }

    [Fact]
    public void Choose_UsesWhatTheKernelHasFound()
    {
        var (transform, facts) =
            (new Transform { Width = 9 }, new RouteFacts(new(ImageFormat.Avif, 90, 90), ImageFormat.Avif));

        Assert.Equal(
            new(RouteReason.MissingLibrary, RouteReason.MissingLibrary),
            Route.Choose(transform, facts with { HasDecoder = false, HasAvifEncoder = false }));
        Assert.Equal(
            new(RouteReason.SourceFile, RouteReason.Transparency),
            Route.Choose(
                transform, facts with { Rejection = RouteReason.SourceFile, Result = new(81) { HasAlpha = true } }));
    }

    [Theory]
    [InlineData(0, false, false, true)]
    [InlineData(1, false, false, false)]
    [InlineData(1, false, true, true)]
    [InlineData(1, true, false, true)]
    public void Choose_LeavesAPhotoWithMoreEffortToLibvips_IfLibaomIsUntuned(
        int effort, bool hasTuning, bool isGraphic, bool encodesPlanes)
    {
        var facts = new RouteFacts(new(ImageFormat.Png, 90, 90), ImageFormat.Avif)
        {
            HasAvifTuning = hasTuning,
            IsGraphic = isGraphic,
        };

        Assert.Equal(encodesPlanes, Route.Choose(new() { Effort = effort }, facts).EncodesPlanes);
    }

    [Fact]
    public void EveryReason_HasItsOwnNameAndExplanation()
    {
        foreach (var reason in Enum.GetValues<RouteReason>())
        {
            Assert.Equal(reason.ToString(), reason.Name().Replace("_", "", StringComparison.Ordinal), ignoreCase: true);
            Assert.Equal(reason == RouteReason.None, reason.Explain().Length == 0);
        }
    }
}
