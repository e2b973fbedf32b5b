using Millrace.Imaging.Formats;
using NetVips;

namespace Millrace.Kernel.Pixels;

/// <summary>
/// Keeps the duration of an animation in browsers, which show a frame of 10 ms or less for 100 ms. Encoders add up the
/// delays of identical frames, so every delay must be the one that browsers use.
/// </summary>
internal static class FrameTiming
{
    public const string DelayField = "delay";

    private const int IgnoredDelayMax = 10;
    private const int DefaultDelay = 100;
    private const int GifTick = 10;
    private const int GifDelayMin = 20;

    /// <summary>Returns whole milliseconds without accumulating rounding errors.</summary>
    public static int[] ToDelays(IEnumerable<double> durations)
    {
        var end = 0.0;
        return [.. durations.Select(each => (int)Math.Min(-Math.Round(end) + Math.Round(end += each), int.MaxValue))];
    }

    /// <summary>Returns the duration for which browsers show a frame, in milliseconds.</summary>
    public static double AsShown(double delay) => delay < IgnoredDelayMax + 1 ? DefaultDelay : delay;

    /// <summary>Removes the delay of a frame that was skipped. libvips lists the delays of the whole file.</summary>
    public static Image RemoveFirstDelay(Image image) =>
        image.Mutate(mutable => mutable.Set(GValue.ArrayIntType, DelayField, ((int[])image.Get(DelayField))[1..]));

    /// <summary>Sets the delays for an output format. Frames that are too short for GIF are dropped.</summary>
    public static void Apply(WorkingImage picture, ImageFormat format)
    {
        var stored = picture.Image.Contains(DelayField) ? (int[])picture.Image.Get(DelayField) : [];
        var delays = ToDelays(Enumerable.Range(0, picture.Frames).Select(i => AsShown(stored.ElementAtOrDefault(i))));
        if (format == ImageFormat.Gif)
        {
            (var frames, delays) = FitToGif(delays);
            picture.KeepFrames(frames);
        }

        picture.Apply(image => image.Mutate(mutable => mutable.Set(GValue.ArrayIntType, DelayField, delays)));
    }

    private static (List<int> Frames, int[] Delays) FitToGif(int[] delays)
    {
        var total = RoundToTick(delays.Sum(delay => (long)delay));
        var (frames, starts, time) = (new List<int>(), new List<long>(), 0L);
        for (var frame = 0; frame < delays.Length; time += delays[frame++])
        {
            var start = RoundToTick(time);
            if (frame > 0 && Math.Min(start - starts[^1], total - start) < GifDelayMin) continue;
            frames.Add(frame);
            starts.Add(start);
        }

        // An animation of less than 40 ms cannot keep both its motion and its duration.
        return frames.Count == 1
            ? ([0, delays.Length - 1], [GifDelayMin, GifDelayMin])
            : (frames, [.. starts.Zip(starts.Skip(1).Append(total), (start, end) => (int)(end - start))]);
    }

    private static long RoundToTick(long time) => (time + (GifTick / 2)) / GifTick * GifTick;
}
