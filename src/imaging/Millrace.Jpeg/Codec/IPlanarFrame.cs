namespace Millrace.Jpeg.Codec;

/// <summary>A YCbCr or grayscale JPEG frame whose components can each be decoded at a different scale.</summary>
internal interface IPlanarFrame
{
    /// <summary>The width in pixels.</summary>
    int Width { get; }

    /// <summary>The height in pixels.</summary>
    int Height { get; }

    /// <summary>The sampling factors of each component. The first component has the largest factors.</summary>
    IReadOnlyList<(int Across, int Down)> Sampling { get; }

    /// <summary>The metadata from the APPn segments.</summary>
    ApplicationSegments Applications { get; }

    /// <summary>Returns the quantization table of a component, in zigzag order.</summary>
    ushort[] GetQuantizationTable(int component);

    /// <summary>Decodes each component into its target. Can be called only once.</summary>
    /// <returns>False if the data is invalid. The caller then falls back to libjpeg.</returns>
    bool Decode(ScaledComponent[] targets);
}
