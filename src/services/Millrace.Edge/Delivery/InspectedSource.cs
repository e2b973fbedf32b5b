using Millrace.Edge.Conversion;
using Millrace.Edge.Delivery.Cache;
using Millrace.Edge.Delivery.Sources;
using Millrace.Edge.Http.Uploads;

namespace Millrace.Edge.Delivery;

/// <summary>
/// A source that was looked at, for all who wait for its picture: enough to say whether theirs has changed. Disposing
/// it gives the bytes back.
/// </summary>
/// <param name="call">What is known of the work.</param>
/// <param name="held">The room that its bytes take.</param>
internal sealed class InspectedSource(ConversionContext call, ByteReservation held) : IDisposable
{
    /// <summary>What is known of the work: source, transform and tag, where there is no problem.</summary>
    public ConversionContext Call => call;

    /// <summary>Why there is no picture.</summary>
    public Problem? Problem { get; init; }

    /// <summary>Its bytes; null when it is as it was known, and they were not sent again.</summary>
    public Upload? Upload { get; init; }

    /// <summary>What the source says of itself.</summary>
    public SourceVersion Version { get; init; } = SourceVersion.None;

    /// <summary>Whether the source itself is the answer.</summary>
    public bool IsPassthrough { get; init; }

    /// <summary>The picture itself, kept since it was made before; null: it must be made.</summary>
    public CacheEntry? Cached { get; private set; }

    /// <summary>
    /// Whether the picture that is kept may have changed: it is shown all the same, and made again behind the answer.
    /// </summary>
    public bool IsStale { get; init; }

    /// <summary>What <see cref="ImageCache.Purges"/> was before the source was looked at.</summary>
    public int Purges { get; set; }

    /// <summary>Takes over a picture that was kept, if it is the one that would be made now; else it goes.</summary>
    public void AttachCacheEntry(CacheEntry? kept)
    {
        if (kept is null) return;
        // An earlier build may have made it.
        if (IsStale) call.Tag = kept.Tag;
        if (Problem is null && kept.Tag == call.Tag) (Cached, call.BytesIn) = (kept, kept.SourceBytes);
        else kept.Dispose();
    }

    public void Dispose()
    {
        Cached?.Dispose();
        Upload?.Dispose();
        held.Dispose();
    }
}
