namespace Millrace.Jpeg.Codec;

/// <summary>A scan that is decoded one MCU row at a time into the arrays of its components.</summary>
internal interface IScan
{
    /// <summary>Decodes the next MCU row.</summary>
    /// <param name="row">The row index. Rows must be decoded once each, in order.</param>
    /// <returns>False if the data is invalid.</returns>
    bool Decode(int row);

    /// <summary>Returns whether all data was consumed and every Huffman code was valid.</summary>
    bool IsComplete();
}
