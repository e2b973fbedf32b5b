using Millrace.Imaging.Transforms;
using Millrace.Jpeg.Planes;

namespace Millrace.Kernel.FastPath;

/// <summary>An opaque source image that can be downscaled to planes without libvips.</summary>
internal interface IPlanarSource
{
    /// <summary>The number of metadata blocks above which a copyright notice is assumed, to bound the search.</summary>
    const int MetadataBlocksMax = 8;

    /// <summary>The size after orientation is applied.</summary>
    (int Width, int Height) Size { get; }

    /// <summary>The ICC profile, or empty for sRGB.</summary>
    ReadOnlyMemory<byte> Profile { get; }

    /// <summary>The memory that decoding needs, in bytes per source pixel.</summary>
    int PixelBytes { get; }

    /// <summary>Returns false only if the metadata certainly has no copyright notice.</summary>
    bool MayHaveCopyright();

    /// <summary>Decodes and downscales the image. The caller must dispose the result.</summary>
    /// <param name="plan">The scaled and cropped dimensions, after orientation is applied.</param>
    /// <param name="place">The top-left corner of the crop in the scaled image.</param>
    /// <param name="sampling">The chroma subsampling factor of the result in each direction: 1 or 2.</param>
    /// <returns>Null if the image turns out to be corrupt or unsupported. libvips then decides what it is.</returns>
    PlanarImage? Resize(ScalePlan plan, (int X, int Y) place, int sampling);
}
