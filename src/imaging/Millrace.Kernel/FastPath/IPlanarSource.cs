using Millrace.Jpeg.Planes;
using Millrace.Kernel.Pixels;

namespace Millrace.Kernel.FastPath;

/// <summary>An opaque source image that can be downscaled to planes without libvips.</summary>
internal interface IPlanarSource
{
    /// <summary>The size after orientation is applied.</summary>
    (int Width, int Height) Size { get; }

    /// <summary>The ICC profile, or empty for sRGB.</summary>
    ReadOnlyMemory<byte> Profile { get; }

    /// <summary>The memory that decoding needs, in bytes per source pixel.</summary>
    int PixelBytes { get; }

    /// <summary>Extracts the copyright notices from the first metadata block of each kind.</summary>
    CopyrightNotices ReadNotices();

    /// <summary>Decodes and scales the image. The caller must dispose the result.</summary>
    /// <returns>Null if the image turns out to be corrupt or unsupported. libvips then decides what it is.</returns>
    PlanarImage? Resize(Framing framing);
}
