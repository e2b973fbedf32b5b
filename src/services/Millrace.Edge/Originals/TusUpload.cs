using Millrace.Originals;

namespace Millrace.Edge.Originals;

/// <summary>The state in which a request has found a resumable upload.</summary>
/// <param name="IsComplete">Whether the file has been stored as an original.</param>
internal sealed record TusUpload(UploadId Id, UploadProgress Progress, string Metadata, bool IsComplete)
{
    /// <summary>
    /// Returns whether a request may continue at an offset. An upload can become complete after a client was told to
    /// send the last part again, and not every client retries a conflict.
    /// </summary>
    public bool AcceptsOffset(long offset) => IsComplete
        ? offset >= Id.Length - PartWriter.PartBytes && offset <= Id.Length
        : offset == Progress.Offset;
}
