namespace Millrace.Imaging.Conversions;

/// <summary>
/// The reasons a conversion can fail. The numeric values are part of the protocol between the kernel and the worker.
/// </summary>
public enum ConversionFailure
{
    /// <summary>The source image is empty.</summary>
    Empty = 1,

    /// <summary>The magic bytes do not match a supported format.</summary>
    UnsupportedFormat = 2,

    /// <summary>The size of the encoded image exceeds the limit.</summary>
    TooManyBytes = 3,

    /// <summary>The pixel count of one frame, or of all frames together, exceeds the limit.</summary>
    TooManyPixels = 4,

    /// <summary>The frame count exceeds the limit.</summary>
    TooManyFrames = 5,

    /// <summary>The number of scans in a JPEG exceeds the limit.</summary>
    TooManyScans = 6,

    /// <summary>The pixel count, width or height of the output would exceed the limit.</summary>
    OutputTooLarge = 7,

    /// <summary>The header is corrupt, or the pixel data is truncated or cannot be decoded.</summary>
    Damaged = 8,

    /// <summary>
    /// The transform cannot be applied to this image, for example because the crop is outside the image.
    /// </summary>
    TransformImpossible = 9,

    /// <summary>The watermark image cannot be read.</summary>
    WatermarkUnreadable = 10,

    /// <summary>The stored source image of a durable job is missing or has changed.</summary>
    SourceGone = 11,

    /// <summary>The kernel was terminated by a signal while processing this image.</summary>
    KernelCrashed = 20,

    /// <summary>The kernel exceeded the conversion timeout and was killed.</summary>
    KernelDeadline = 21,

    /// <summary>The kernel exceeded its memory limit and was killed.</summary>
    KernelOutOfMemory = 22,

    /// <summary>The kernel sent an invalid message to its worker and was killed.</summary>
    KernelProtocol = 23,

    /// <summary>The image is quarantined because it has crashed kernels before.</summary>
    Quarantined = 24,

    /// <summary>The conversion queue is full.</summary>
    QueueFull = 30,

    /// <summary>The conversion timed out while waiting for a free kernel.</summary>
    QueueDeadline = 31,

    /// <summary>The service is shutting down and does not accept new work.</summary>
    Stopping = 32,

    /// <summary>No kernel could be started.</summary>
    NoKernel = 33,

    /// <summary>Every attempt was interrupted by the loss of its worker or kernel.</summary>
    WorkerLost = 34,

    /// <summary>The queue did not accept the ticket in time because it has no leader or is unreachable.</summary>
    QueueUnavailable = 35,

    /// <summary>No worker completed the durable job within its time limit or attempt limit.</summary>
    NotWorkedOn = 36,

    /// <summary>The image is rejected temporarily because its conversions were interrupted repeatedly.</summary>
    ImageHeld = 37,
}
