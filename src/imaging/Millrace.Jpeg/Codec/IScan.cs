namespace Millrace.Jpeg.Codec;

/// <summary>A scan that is decoded a row of MCUs at a time, into the arrays of its components.</summary>
internal interface IScan
{
    /// <summary>Decodes the next row.</summary>
    /// <param name="row">Of MCUs, each once and in order.</param>
    /// <returns>False where the data are not in order.</returns>
    bool Decode(int row);

    /// <summary>Whether all data were used and every code was one.</summary>
    bool HasEndedWell();
}
