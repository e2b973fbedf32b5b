namespace Millrace.Imaging.Info;

/// <summary>
/// Computes a color palette by median cut. Groups of pixels are split at the median of the channel with the largest
/// range until the requested number of colors is reached.
/// </summary>
public static class Palette
{
    private const int Channels = 4;

    /// <summary>
    /// Returns up to <paramref name="colorsMax"/> colors with their pixel counts, most frequent first.
    /// </summary>
    public static IReadOnlyList<Swatch> Compute(PixelView pixels, int colorsMax)
    {
        var all = new InfoColor[pixels.Count];
        for (var i = 0; i < all.Length; i++)
        {
            // All fully transparent pixels count as one color.
            all[i] = pixels[i] is { A: > 0 } pixel ? pixel : default;
        }
        var groups = new List<Group> { Group.Create(all) };
        while (groups.Count < colorsMax)
        {
            var widest = groups.MaxBy(group => (long)group.Range * group.Pixels.Count)!;
            if (widest.Range == 0) break;
            groups.Remove(widest);
            groups.AddRange(widest.Split());
        }
        return
        [
            .. groups.Select(group => group.ToSwatch())
                .GroupBy(swatch => swatch.Color, (color, same) => new Swatch(color, same.Sum(each => each.Pixels)))
                .OrderByDescending(swatch => swatch.Pixels),
        ];
    }

    private static byte GetChannel(InfoColor color, int channel) => channel switch
    {
        0 => color.R,
        1 => color.G,
        2 => color.B,
        _ => color.A,
    };

    /// <summary>A group of pixels that becomes one palette color unless it is split.</summary>
    /// <param name="Pixels">The pixels, at least one.</param>
    /// <param name="Widest">The channel with the largest range.</param>
    /// <param name="Range">The range of values in that channel.</param>
    private sealed record Group(ArraySegment<InfoColor> Pixels, int Widest, int Range)
    {
        public static Group Create(ArraySegment<InfoColor> pixels)
        {
            var (widest, range) = (0, 0);
            for (var channel = 0; channel < Channels; channel++)
            {
                var (least, most) = (byte.MaxValue, byte.MinValue);
                foreach (var pixel in pixels)
                {
                    var value = GetChannel(pixel, channel);
                    (least, most) = (Math.Min(least, value), Math.Max(most, value));
                }
                if (most - least > range) (widest, range) = (channel, most - least);
            }
            return new(pixels, widest, range);
        }

        // Splits between two different values so that equal pixels stay in the same group.
        public Group[] Split()
        {
            Pixels.AsSpan().Sort((one, other) => GetChannel(one, Widest).CompareTo(GetChannel(other, Widest)));
            var border = GetChannel(Pixels[Pixels.Count / 2], Widest);
            var cut = Pixels.Count / 2;
            while (cut > 0 && GetChannel(Pixels[cut - 1], Widest) == border) cut--;
            while (cut == 0
                || (cut < Pixels.Count && GetChannel(Pixels[cut], Widest) == GetChannel(Pixels[cut - 1], Widest)))
            {
                cut++;
            }
            return [Create(Pixels[..cut]), Create(Pixels[cut..])];
        }

        public Swatch ToSwatch()
        {
            var bytes = new byte[Pixels.Count * Channels];
            for (var i = 0; i < Pixels.Count; i++)
            {
                var (at, pixel) = (4 * i, Pixels[i]);
                (bytes[at], bytes[at + 1], bytes[at + 2], bytes[at + 3]) = (pixel.R, pixel.G, pixel.B, pixel.A);
            }
            return new(new PixelView(bytes, Pixels.Count, 1).Average(isOpaqueOnly: false)!.Value, Pixels.Count);
        }
    }
}

/// <summary>A palette entry.</summary>
/// <param name="Color">The average color of the pixels that the entry represents.</param>
/// <param name="Pixels">The number of those pixels.</param>
public readonly record struct Swatch(InfoColor Color, int Pixels);
