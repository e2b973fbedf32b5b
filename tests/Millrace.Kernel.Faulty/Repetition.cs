using System.Globalization;
using Millrace.Imaging.Conversions;
using Millrace.Imaging.Formats;
using Millrace.Imaging.Transforms;
using Millrace.Kernel.Conversion;

namespace Millrace.Kernel.Faulty;

/// <summary>
/// Converts one file again and again, without a worker and without the sandbox: for whoever counts what a conversion
/// takes, with tools that a sandboxed process could not run under.
/// </summary>
internal static class Repetition
{
    /// <summary>Runs it; a conversion that fails ends it with an exception.</summary>
    /// <param name="times">How often, as text.</param>
    /// <param name="path">The source.</param>
    /// <param name="text">The transform.</param>
    public static int Run(string times, string path, string text)
    {
        var limits = new ImageLimits();
        var converter = new Converter(limits, new JpegFastPath(limits).Convert);
        var transform = TransformSerializer.Read(text).Transform
            ?? throw new ArgumentException($"'{text}' is no transform.");
        var source = File.ReadAllBytes(path);
        for (var left = int.Parse(times, CultureInfo.InvariantCulture); left > 0; left--)
        {
            var outcome = converter.Convert(new ConversionRequest(source, transform));
            if (outcome.Failure is { } failure) throw new InvalidOperationException($"{failure}: {outcome.Reason}");
            outcome.Image?.Dispose();
        }
        return 0;
    }
}
