namespace Millrace.Imaging.Conversions;

/// <summary>Classifies a conversion failure by its cause.</summary>
public enum FailureKind
{
    /// <summary>A client error: the image or the transform is invalid, and any server would reject it.</summary>
    Image,

    /// <summary>A client error: the image crashed a kernel.</summary>
    Death,

    /// <summary>
    /// A client error: the image crashed kernels earlier, so it was rejected without reaching a kernel.
    /// </summary>
    Quarantine,

    /// <summary>A server error that is unrelated to the image. A retry may succeed.</summary>
    Service,
}

/// <summary>
/// Maps each <see cref="ConversionFailure"/> to its kind. Each failure is listed by name because its numeric value does
/// not determine its kind.
/// </summary>
public static class FailureKinds
{
    /// <summary>Returns the kind of a failure.</summary>
    /// <exception cref="ArgumentOutOfRangeException">The value is not a defined failure.</exception>
    public static FailureKind Kind(this ConversionFailure failure) => failure switch
    {
        ConversionFailure.Empty
            or ConversionFailure.UnsupportedFormat
            or ConversionFailure.TooManyBytes
            or ConversionFailure.TooManyPixels
            or ConversionFailure.TooManyFrames
            or ConversionFailure.TooManyScans
            or ConversionFailure.OutputTooLarge
            or ConversionFailure.Damaged
            or ConversionFailure.TransformImpossible
            or ConversionFailure.WatermarkUnreadable
            or ConversionFailure.SourceGone => FailureKind.Image,
        ConversionFailure.KernelCrashed
            or ConversionFailure.KernelDeadline
            or ConversionFailure.KernelOutOfMemory
            or ConversionFailure.KernelProtocol => FailureKind.Death,
        ConversionFailure.Quarantined => FailureKind.Quarantine,
        ConversionFailure.QueueFull
            or ConversionFailure.QueueDeadline
            or ConversionFailure.Stopping
            or ConversionFailure.NoKernel
            or ConversionFailure.WorkerLost
            or ConversionFailure.QueueUnavailable
            or ConversionFailure.ImageHeld
            or ConversionFailure.NotWorkedOn => FailureKind.Service,
        _ => throw new ArgumentOutOfRangeException(nameof(failure), failure, null),
    };
}
