using Millrace.Core.WorkerProtocol;

namespace Millrace.Edge.Dispatch;

/// <summary>The edge's response to a fetch. Dispose a granted reply after the source image has been read.</summary>
internal sealed class FetchReply : IDisposable
{
    private readonly OpenConversion? _conversion;
    private readonly Guid _worker;
    private readonly int _number;
    private int _ended;

    /// <summary>Creates a reply that denies the claim.</summary>
    public FetchReply(ClaimStatus answer) => Status = answer;

    /// <summary>Creates a reply that grants the claim.</summary>
    /// <param name="number">The claim number.</param>
    /// <param name="remaining">The time until the client's deadline.</param>
    public FetchReply(OpenConversion conversion, Guid worker, int number, TimeSpan remaining)
    {
        (_conversion, _worker, _number, Remaining) = (conversion, worker, number, remaining);
        Status = ClaimStatus.Granted;
    }

    /// <summary>The status of the fetch.</summary>
    public ClaimStatus Status { get; }

    /// <summary>The time until the client's deadline. Zero unless the fetch was granted.</summary>
    public TimeSpan Remaining { get; }

    /// <summary>The source image, valid until this instance is disposed.</summary>
    public ReadOnlyMemory<byte> Source => _conversion?.Order.Request.Source ?? default;

    /// <summary>The watermark, or empty if there is none.</summary>
    public ReadOnlyMemory<byte> Watermark => _conversion?.Order.Request.Watermark ?? default;

    /// <summary>
    /// Releases the claim after a failed transfer, unless the claim has been renewed in the meantime.
    /// </summary>
    public void Abort() => _conversion?.GaveUp(_worker, _number);

    public void Dispose()
    {
        if (_conversion is not null && Interlocked.Exchange(ref _ended, 1) == 0) _conversion.EndReading();
    }
}
