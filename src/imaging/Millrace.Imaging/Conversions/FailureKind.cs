namespace Millrace.Imaging.Conversions;

/// <summary>Whose matter it is that a conversion failed.</summary>
public enum FailureKind
{
    /// <summary>The caller's: the image or the transform is why, and any server says the same.</summary>
    Image,

    /// <summary>The caller's too, and a kernel died of it.</summary>
    Death,

    /// <summary>The caller's too, as kernels had died of it before: no kernel has seen it now.</summary>
    Quarantine,

    /// <summary>The service's: it says nothing of the image, and another attempt may succeed.</summary>
    Service,
}

/// <summary>
/// The kinds of <see cref="ConversionFailure"/>, each by its name: numbers in between may be given to new ones of any
/// kind.
/// </summary>
public static class FailureKinds
{
    /// <summary>Whose matter it is.</summary>
    /// <exception cref="ArgumentOutOfRangeException">It is none of the declared failures.</exception>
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
            or ConversionFailure.NotWorkedOn => FailureKind.Service,
        _ => throw new ArgumentOutOfRangeException(nameof(failure), failure, null),
    };
}
