using Millrace.Imaging.Conversions;
using Millrace.Worker.Kernels;

namespace Millrace.Worker.Pool;

/// <summary>
/// The two ways in which an image comes to a kernel: <see cref="KernelPool"/> has them. Apart from it, so that the
/// order of images and deaths can be run without processes.
/// </summary>
internal interface IKernels
{
    /// <summary>
    /// Hands an image to one ordinary kernel, without a wait for its turn and without a second try: for callers that
    /// keep the order and judge deaths themselves, and wait themselves for what kernels hold before they are stopped.
    /// </summary>
    /// <returns>
    /// An outcome, <see cref="ConversionFailure.NoKernel"/> among them; or the death of the kernel.
    /// </returns>
    Task<KernelAnswer> ConvertOnceAsync(ConversionRequest request);

    /// <summary>A quarantine kernel: fresh, for one image, and not of the ordinary ones.</summary>
    /// <param name="cancellationToken">Ends its start; nothing is left of it.</param>
    /// <returns>Null when none could be started; the reason is logged.</returns>
    Task<IQuarantineKernel?> TakeAloneAsync(CancellationToken cancellationToken);
}

/// <summary>A fresh kernel for one suspect image; disposing it ends and reaps it.</summary>
internal interface IQuarantineKernel : IAsyncDisposable
{
    /// <summary>Hands it the image; once.</summary>
    Task<KernelAnswer> ConvertAsync(ConversionRequest request);
}
