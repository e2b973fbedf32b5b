using Millrace.Imaging.Conversions;
using Millrace.Worker.Kernels;

namespace Millrace.Worker.Pool;

/// <summary>
/// Provides access to regular and quarantine kernels. <see cref="KernelPool"/> implements this interface, which exists
/// so that scheduling and crash handling can be tested without processes.
/// </summary>
internal interface IKernelProvider
{
    /// <summary>
    /// Converts an image in a regular kernel, without queuing or retries. The caller is responsible for ordering, for
    /// handling crashes, and for waiting for running conversions before shutdown.
    /// </summary>
    /// <returns>
    /// An outcome, which may be <see cref="ConversionFailure.NoKernel"/>, or the termination of the kernel.
    /// </returns>
    Task<KernelCallResult> ConvertOnceAsync(ConversionRequest request);

    /// <summary>Acquires a new quarantine kernel, which is used for only one image.</summary>
    /// <param name="cancellationToken">Cancels the kernel startup. No process is left running.</param>
    /// <returns>The kernel, or null if it could not be started. The reason is logged.</returns>
    Task<IQuarantineKernel?> TakeQuarantineKernelAsync(CancellationToken cancellationToken);
}

/// <summary>
/// A new kernel that converts, in isolation, one image that may cause a crash. Disposing it kills and reaps the
/// process.
/// </summary>
internal interface IQuarantineKernel : IAsyncDisposable
{
    /// <summary>Converts the image. May be called only once.</summary>
    Task<KernelCallResult> ConvertAsync(ConversionRequest request);

    /// <summary>Ends the conversion early, with the cause <see cref="KernelTerminationCause.Retired"/>.</summary>
    void Stop();
}
