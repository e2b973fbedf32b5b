using Millrace.Imaging.Formats;

namespace Millrace.Edge.Http.Uploads;

/// <summary>Reserves memory for an image that is being read, within limits that the implementation defines.</summary>
internal interface IByteGrant
{
    /// <summary>The limits that apply to the image.</summary>
    ImageLimits Limits { get; }

    /// <summary>
    /// Ensures that the given total number of bytes is reserved. Returns an error if the bytes cannot be reserved.
    /// </summary>
    Problem? Reserve(long bytesTotal);
}
