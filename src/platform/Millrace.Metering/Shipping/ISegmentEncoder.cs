using Millrace.Metering.Journal;

namespace Millrace.Metering.Shipping;

/// <summary>Encodes one segment file. The same calls must always produce the same bytes.</summary>
internal interface ISegmentEncoder
{
    /// <summary>Appends at least one record. The encoder does not keep the list.</summary>
    Task WriteAsync(IReadOnlyList<JournalEntry> entries, CancellationToken cancellationToken);

    /// <summary>Returns the file.</summary>
    /// <param name="records">A hash of the shipment's records, which is stored in the file's metadata.</param>
    Task<Memory<byte>> CompleteAsync(string records);
}
