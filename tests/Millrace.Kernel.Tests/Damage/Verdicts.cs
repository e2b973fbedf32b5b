using Millrace.Imaging.Conversions;
using Millrace.Imaging.Info;
using Millrace.Kernel.Tests.Samples;

namespace Millrace.Kernel.Tests.Damage;

/// <summary>Asks a kernel for one file in all the ways that decode it differently.</summary>
internal static class Verdicts
{
    public const string Accepted = "accepted";
    public const string Damaged = nameof(ConversionFailure.Damaged);

    private static readonly byte[] Canvas = Raster.Noise(24, 24).Png();

    // A filter other than the default leaves the fast path.
    private static readonly string[] Transforms =
    [
        "width=16&height=16&format=jpeg",
        "width=70&format=jpeg",
        "format=png",
        "width=10&resampling=cubic&format=png",
        "width=40&resampling=cubic&format=png",
        "width=2&resampling=nearest&format=png",
        "width=90&height=4&fit=cover&gravity=north&format=jpeg",
        "crop=0,0,20,4&resampling=cubic&format=png",
        "trim=0&format=png",
    ];

    /// <summary>Returns the verdict of each request: <see cref="Accepted"/> or the name of a failure.</summary>
    public static async Task<Dictionary<string, string>> CollectAsync(Kernels kernels, byte[] file)
    {
        var verdicts = new Dictionary<string, string>();
        foreach (var transform in Transforms)
            verdicts[transform] = Describe(await kernels.TryAsync(file, transform + "&animation=first"));
        verdicts["info"] = Describe(await kernels.InspectAsync(file, new(InfoParts.Average, 0, 0, 0)));

        // A watermark has one error for all reasons.
        var mark = Describe(await kernels.TryAsync(Canvas, "watermark=upload", file));
        var reason = verdicts.Values.FirstOrDefault(verdict => verdict != Accepted);
        verdicts["watermark"] = mark == Accepted ? mark : reason ?? mark;
        return verdicts;
    }

    /// <summary>Returns the verdict, and disposes the result.</summary>
    public static string Describe(ConversionOutcome outcome)
    {
        outcome.Image?.Dispose();
        return outcome.Failure?.ToString() ?? Accepted;
    }
}
