using Millrace.Imaging.Conversions;
using NetVips;

namespace Millrace.Kernel.Decode;

/// <summary>
/// A decoding failure with an error message for the client. Derives from the libvips exception type because code that
/// opens a source image already handles that type.
/// </summary>
internal sealed class ImageDecodeException(ConversionFailure failure, string reason) : VipsException(reason)
{
    public ConversionFailure Failure { get; } = failure;

    /// <summary>The error message for the client. The exception message may also contain libvips details.</summary>
    public string Reason { get; } = reason;

    /// <summary>Creates an exception for missing or corrupt pixel data.</summary>
    public static ImageDecodeException Damaged(string format) =>
        new(ConversionFailure.Damaged, $"The {format} file is damaged: its data is truncated or cannot be decoded.");

    /// <summary>Creates an exception for a failed allocation.</summary>
    public static ImageDecodeException OutOfMemory() =>
        new(ConversionFailure.KernelOutOfMemory, "The conversion exceeded the memory limit for one image.");

    /// <summary>Creates an exception for a complete file that a library rejects.</summary>
    /// <param name="library">The name and version of the library.</param>
    public static ImageDecodeException RejectedByLibrary(string format, string library) => Unsupported(
        $"This {format} file is not supported by {library}. The file is not truncated, so it may use a feature that "
        + "requires a newer version. Save the image again, for example as JPEG or PNG.");

    /// <summary>Creates an exception for a valid file that is not supported.</summary>
    public static ImageDecodeException Unsupported(string reason) => new(ConversionFailure.UnsupportedFormat, reason);
}
