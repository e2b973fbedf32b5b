using System.Text;
using Millrace.Imaging.Formats;
using Millrace.Imaging.Transforms;
using Millrace.Jpeg.Codec;
using Millrace.Urls;
using Millrace.Urls.Imgproxy;
using Millrace.Urls.Signing;

namespace Millrace.Fuzz;

/// <summary>One action for each parser of untrusted input; throws when the parser does, or breaks a promise.</summary>
internal static class Targets
{
    /// <summary>By the name that the command line takes.</summary>
    public static IReadOnlyDictionary<string, Action<byte[]>> All { get; } = new Dictionary<string, Action<byte[]>>
    {
        ["jpeg"] = Jpeg,
        ["pictureurl"] = PictureUrl,
        ["probe"] = Probe,
        ["transform"] = Transform,
    };

    // Made by the first run: instrumented code crashes before the fuzzer has given it memory to write to.
    private static readonly Lazy<ImageUrlRules> Rules = new(() => new()
    {
        Presets = new Dictionary<string, string> { ["a"] = "w:300/pr:b:a", ["b"] = "width=200&fit=cover&height=100" },
        SourceKey = SourceKey.Parse(new string('a', 64)),
        BaseUrl = "https://example.com/",
        Replacements = [new SourceReplacement(new SourcePattern("local://*/"), "s3://${1}/")],
    });

    private static void Jpeg(byte[] bytes)
    {
        Resize(bytes);
        if (SequentialTranscoder.Rewrite(bytes) is not { } rewritten) return;
        var (before, after) = (HeaderProbe.Read(bytes).Header, HeaderProbe.Read(rewritten).Header);
        Hold(before is { Progressive: true }, "rewrote what is not progressive");
        Hold(after == before! with { Progressive = false, Scans = 1 }, "another header than before");
        Hold(SequentialTranscoder.Rewrite(rewritten) is null, "rewrote what it wrote");
        Resize(rewritten);
    }

    private static void Resize(byte[] bytes)
    {
        const int pixelsMax = 1_000_000;
        if (HeaderProbe.Read(bytes).Header is not { PixelsPerFrame: < pixelsMax }) return;
        if (JpegResizer.Open(bytes) is not { } picture) return;
        var plan = Geometry.PlanScale(new Transform { Width = 9, Enlarge = true }, picture.Width, picture.Height);
        if (picture.ToJpeg(plan, (0, 0), quality: 80, optimised: true) is not { } resized) return;
        Hold(HeaderProbe.Read(resized).Header is { Width: 9, Progressive: false }, "no JPEG of 9 pixels");
        Hold(JpegResizer.Open(resized) is not null, "cannot read what it wrote");
    }

    private static void PictureUrl(byte[] bytes)
    {
        var target = Encoding.UTF8.GetString(bytes);
        var reading = ImageUrlReader.Read(target, Rules.Value);
        Hold(reading.Url is null != reading.Refusal is null, "not exactly one of URL and refusal");
        if (SignedPath.Read(target) is { } path)
        {
            var info = InfoUrlReader.Read(path, Rules.Value);
            Hold(info.Url is null != info.Refusal is null, "not exactly one of info URL and refusal");
        }
        if (reading.Url is not { } url) return;
        var text = url.Transform.ToString();
        Hold(TransformParser.Parse(text).Transform == url.Transform, $"'{text}' is no transform of the API");
        var mended = SignedPath.Read(target, Rules.Value.PathPrefix)!.Value.Path;
        Hold(SignedPath.Read("/s" + mended)?.Path == mended, "a mended path is mended again");
    }

    private static void Probe(byte[] bytes)
    {
        var outcome = HeaderProbe.Read(bytes);
        if (outcome.Header is { } header)
        {
            Hold(outcome is { Failure: null, Reason: "" }, "a header and a failure");
            Hold(header.Width > 0 && header.Height > 0, "sides below 1");
            Hold(header.Frames is > 0 and <= HeaderProbe.FramesCap, "frames out of range");
            Hold(header.Scans is > 0 and <= HeaderProbe.ScansCap, "scans out of range");
        }
        else
        {
            Hold(outcome.Failure is not null && outcome.Reason.EndsWith('.'), "neither header nor failure");
        }
    }

    private static void Transform(byte[] bytes)
    {
        var parsing = TransformParser.Parse(Encoding.UTF8.GetString(bytes));
        Hold(parsing.Transform is null != parsing.Refusal is null, "not exactly one of transform and refusal");
        if (parsing.Transform is not { } transform) return;
        var text = transform.ToString();
        var again = TransformParser.Parse(text).Transform;
        Hold(again == transform, $"'{text}' does not parse back to what it was written from");
        Hold(again?.ToString() == text, $"'{text}' is not the text of what it parses to");
    }

    private static void Hold(bool promise, string broken)
    {
        if (!promise) throw new InvalidOperationException($"Broken promise: {broken}.");
    }
}
