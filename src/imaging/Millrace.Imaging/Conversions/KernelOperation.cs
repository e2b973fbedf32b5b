namespace Millrace.Imaging.Conversions;

/// <summary>What a kernel does with a source image. The numeric values are part of the kernel protocol.</summary>
public enum KernelOperation
{
    /// <summary>Applies one or more transforms and returns an image for each.</summary>
    Convert = 0,

    /// <summary>Returns <see cref="Info.ImageMetadata"/> as JSON.</summary>
    Inspect = 1,
}
