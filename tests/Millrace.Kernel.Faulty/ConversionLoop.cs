using System.Globalization;
using Millrace.Imaging.Conversions;
using Millrace.Imaging.Formats;
using Millrace.Imaging.KernelProtocol;
using Millrace.Imaging.Transforms;
using Millrace.Kernel.Conversion;
using Millrace.Kernel.Decode;

namespace Millrace.Kernel.Faulty;

/// <summary>
/// Converts one file repeatedly, without a worker or a sandbox, so that profiling tools that cannot run a sandboxed
/// process can measure the cost of a conversion.
/// </summary>
internal static class ConversionLoop
{
    /// <summary>Runs the conversions. Throws if a conversion fails.</summary>
    /// <param name="times">Number of conversions.</param>
    /// <param name="path">Path of the source image.</param>
    /// <param name="text">The transform, as a query string.</param>
    public static int Run(string times, string path, string text)
    {
        var converter = new Converter(new ImageLimits());
        if (text.Contains("avif", StringComparison.Ordinal) || Path.GetExtension(path) is ".avif" or ".heic" or ".webp")
            LoadSystemCodecs();
        var transform = TransformParser.Parse(text).Value?.Transform
            ?? throw new ArgumentException($"'{text}' is not a valid transform.");
        var source = File.ReadAllBytes(path);
        for (var left = int.Parse(times, CultureInfo.InvariantCulture); left > 0; left--)
        {
            var outcome = converter.Convert(new ConversionRequest(source, transform));
            if (outcome.Failure is { } failure) throw new InvalidOperationException($"{failure}: {outcome.Reason}");
            outcome.Image?.Dispose();
        }
        return 0;
    }

    // The kernel's complete warm-up does not finish under Valgrind.
    private static void LoadSystemCodecs()
    {
        ExternalCodecs.Load();
        OptionalCodecs.Load(OptionalCodec.HeicInput, announce: _ => { }, HeifLibrary.Load);
        Accelerators.Load(WarmUp.CreateSample, (codec, load) => OptionalCodecs.Load(codec, announce: _ => { }, load));
    }
}
