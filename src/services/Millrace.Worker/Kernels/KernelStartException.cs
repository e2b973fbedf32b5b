using Millrace.Imaging.KernelProtocol;

namespace Millrace.Worker.Kernels;

/// <summary>Thrown when a kernel cannot be started. The message explains the cause and the fix.</summary>
public sealed class KernelStartException : Exception
{
    public KernelStartException(string message) : base(message)
    {
    }

    public KernelStartException(string message, Exception innerException) : base(message, innerException)
    {
    }

    /// <summary>The optional codec that the kernel was loading when it crashed or hung, if any.</summary>
    public OptionalCodec? Codec { get; init; }
}
