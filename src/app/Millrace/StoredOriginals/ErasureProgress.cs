namespace Millrace.StoredOriginals;

/// <summary>Prints what an erasure is waiting for. The text can change with every poll, so most are omitted.</summary>
internal sealed class ErasureProgress(TextWriter output, TimeProvider time)
{
    private static readonly TimeSpan LineInterval = TimeSpan.FromSeconds(30);

    private string? _printed;
    private long _printedAt;

    /// <summary>Whether the server has responded, and will therefore finish the erasure by itself.</summary>
    public bool IsAccepted => _printed is not null;

    public void Show(string waitingFor)
    {
        if (waitingFor == _printed) return;
        if (IsAccepted && time.GetElapsedTime(_printedAt) < LineInterval) return;
        (_printed, _printedAt) = (waitingFor, time.GetTimestamp());
        output.WriteLine($"Waiting for {waitingFor}.");
    }
}
