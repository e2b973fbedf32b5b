namespace Millrace.Jpeg.Codec;

/// <summary>An ordinary JPEG, in YCbCr or grey, whose planes can be decoded each at a size of its own.</summary>
internal interface IPlanarFrame
{
    /// <summary>Pixels from left to right.</summary>
    int Width { get; }

    /// <summary>Pixels from top to bottom.</summary>
    int Height { get; }

    /// <summary>Blocks that each component has in an MCU; the first has the most.</summary>
    IReadOnlyList<(int Across, int Down)> Sampling { get; }

    /// <summary>What is told of its pixels.</summary>
    ApplicationSegments Applications { get; }

    /// <summary>A component's quantization table, in zigzag order.</summary>
    ushort[] StepsOf(int component);

    /// <summary>Decodes each component into its target, once.</summary>
    /// <returns>False where anything is wrong: then it is for libjpeg to judge.</returns>
    bool Decode(ScaledComponent[] targets);
}
