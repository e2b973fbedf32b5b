using NetVips;

namespace Millrace.Bench.Kernels;

/// <summary>The baseline for the kernel: in-process libvips, called as its documentation recommends.</summary>
internal static class PlainNetVips
{
    private const int Width = 300;
    public const int Quality = 80;

    /// <summary>libvips requires a bounding box. This height is large enough never to constrain the result.</summary>
    private const int AnyHeight = 10_000_000;

    public static void Initialize()
    {
        NetVips.NetVips.Concurrency = 1;
        Cache.Max = 0;
    }

    public static byte[] Convert(byte[] source, bool optimise)
    {
        using var image = Image.ThumbnailBuffer(source, Width, height: AnyHeight);
        return Encode(image, optimise);
    }

    /// <summary>
    /// Converts with the same shrink-on-load factor as the kernel, so that the remaining difference is the cost of
    /// isolation.
    /// </summary>
    public static byte[] ConvertShrunk(byte[] source, bool optimise)
    {
        using var decoded = Image.NewFromBuffer(source, $"shrink={Shrink(source)}", access: Enums.Access.Sequential);
        using var image = decoded.ThumbnailImage(Width, height: AnyHeight);
        return Encode(image, optimise);
    }

    /// <summary>Returns the JPEG shrink-on-load factor that the kernel uses. See <c>DecodeSize</c>.</summary>
    public static int Shrink(byte[] source)
    {
        const double ReserveMin = 1.25;
        using var image = Image.NewFromBuffer(source, access: Enums.Access.Sequential);
        var turned = image.Contains("orientation") && image.Get("orientation") is >= 5;
        var room = (turned ? image.Height : image.Width) / (Width * ReserveMin);
        return room switch { >= 8 => 8, >= 4 => 4, >= 2 => 2, _ => 1 };
    }

    private static byte[] Encode(Image image, bool optimise) =>
        image.JpegsaveBuffer(q: Quality, optimizeCoding: optimise, keep: Enums.ForeignKeep.None);
}
