using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Runtime.Intrinsics;
using Millrace.Jpeg.Buffers;
using NetVips;

namespace Millrace.Kernel.Pixels;

/// <summary>
/// Converts 8-bit CMYK to sRGB with a table that is measured from libvips. libvips interpolates in a table with the
/// same points, but computes it again for every image, which takes about 50 ms. Recent tables are cached, because most
/// images use one of a few profiles.
/// </summary>
internal sealed class InkTable
{
    private const int CacheCapacity = 2;
    private const int Inks = 4;
    private const int Points = 17;

    // The distances between neighbors in the table. Those for cyan are adjacent, so that one vector holds both.
    private const int MagentaStep = Points;
    private const int YellowStep = MagentaStep * Points;
    private const int BlackStep = YellowStep * Points;
    private const int Length = BlackStep * Points;

    private static readonly List<InkTable> Recent = [];

    private readonly byte[] _profile;
    private readonly byte[] _srgbProfile;

    // Red, green, blue and an unused value for each point.
    private readonly float[] _colors = new float[Length * Inks];

    private InkTable(byte[] profile)
    {
        _profile = profile;
        var inks = new ushort[Length * Inks];
        for (var point = 0; point < Length; point++)
        {
            for (int ink = 0, rest = point; ink < Inks; ink++, rest /= Points)
                inks[(point * Inks) + ink] = (ushort)Math.Round(rest % Points * (ushort.MaxValue / (Points - 1.0)));
        }
        using var grid = new WorkingImage(
            Image.NewFromMemoryCopy<ushort>(inks, YellowStep, YellowStep, Inks, Enums.BandFormat.Ushort), frames: 1);
        grid.Apply(image => image.Copy(interpretation: Enums.Interpretation.Cmyk));
        if (profile.Length > 0) grid.Apply(image => Colors.WithProfile(image, profile));
        grid.Apply(Colors.ToDeepSrgb);
        _srgbProfile = Colors.GetProfile(grid.Image)!;
        foreach (var (i, level) in grid.Image.WriteToMemory<ushort>().Index()) _colors[i + (i / 3)] = level / 257f;
    }

    /// <summary>Evaluates and converts an image with four inks and no alpha.</summary>
    public static Image Convert(Image image)
    {
        var profile = Colors.GetProfile(image) ?? [];
        var table = Recent.Find(each => each._profile.AsSpan().SequenceEqual(profile)) ?? new(profile);
        Recent.Remove(table);
        if (Recent.Count == CacheCapacity) Recent.RemoveAt(0);
        Recent.Add(table);

        var (width, height, y) = (image.Width, image.Height, 0);
        using var pixels = new PooledBuffer<byte>(width * height * 3);
        ImageRows.Read(image, row => table.ConvertRow(row, pixels.Span[(y++ * width * 3)..]));
        using var bands = image.ExtractBand(0, n: 3);
        using var typed = bands.Copy(interpretation: Enums.Interpretation.Srgb);
        using var header = Colors.WithProfile(typed, table._srgbProfile);
        return ImageRows.Replace(header, pixels.Memory, width, height);
    }

    // Returns the point below an amount of ink, and the distance from it in 255ths of the distance to the next.
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static (int Point, int Offset) Locate(int amount)
    {
        var point = (amount * (Points - 1)) >> 8;
        return (point, (amount * (Points - 1)) - (point * byte.MaxValue));
    }

    // Like Little CMS, this interpolates linearly along cyan, and within a tetrahedron along the other inks.
    private void ConvertRow(ReadOnlySpan<byte> inks, Span<byte> target)
    {
        var colors = _colors.AsSpan();
        foreach (var pixel in MemoryMarshal.Cast<byte, uint>(inks))
        {
            var (cyan, magenta) = (Locate((byte)pixel), Locate((byte)(pixel >> 8)));
            var (yellow, black) = (Locate((byte)(pixel >> 16)), Locate((byte)(pixel >> 24)));
            var at = cyan.Point + (magenta.Point * MagentaStep) + (yellow.Point * YellowStep)
                + (black.Point * BlackStep);
            // The path through the tetrahedron follows the inks in descending order of their offsets.
            var (first, middle, last) = Sort(
                (magenta.Offset << 16) | MagentaStep, (yellow.Offset << 16) | YellowStep,
                (black.Offset << 16) | BlackStep);
            var sum = Load(colors, at) * (byte.MaxValue - (first >> 16));
            sum += Load(colors, at += (ushort)first) * ((first >> 16) - (middle >> 16));
            sum += Load(colors, at += (ushort)middle) * ((middle >> 16) - (last >> 16));
            sum += Load(colors, at + (ushort)last) * (last >> 16);
            var color = (sum.GetLower() * (byte.MaxValue - cyan.Offset)) + (sum.GetUpper() * cyan.Offset);
            var levels = Vector128.ConvertToInt32Native((color * (1f / 255 / 255)) + Vector128.Create(0.5f));
            (target[2], target[1], target[0]) = ((byte)levels[2], (byte)levels[1], (byte)levels[0]);
            target = target[3..];
        }
    }

    // Vector operations do not branch. The order is unpredictable in a photo.
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static (int High, int Middle, int Low) Sort(int a, int b, int c)
    {
        var (x, y, z) = (Vector128.CreateScalar(a), Vector128.CreateScalar(b), Vector128.CreateScalar(c));
        var high = Vector128.Max(Vector128.Max(x, y), z).ToScalar();
        var low = Vector128.Min(Vector128.Min(x, y), z).ToScalar();
        return (high, a + b + c - high - low, low);
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static Vector256<float> Load(ReadOnlySpan<float> colors, int point) =>
        Vector256.Create(colors.Slice(point * Inks, Vector256<float>.Count));
}
