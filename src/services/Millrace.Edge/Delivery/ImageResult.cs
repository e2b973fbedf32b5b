using Millrace.Edge.Admission;
using Millrace.Imaging.Conversions;

namespace Millrace.Edge.Delivery;

/// <summary>How the making ended, for all who wait for it. Disposing it gives everything back.</summary>
/// <param name="seen">What it was made of.</param>
/// <param name="problem">Why there is no picture; null when there is one.</param>
internal sealed class ImageResult(InspectedSource seen, Problem? problem) : IDisposable
{
    private int _answers;

    /// <summary>What it was made of.</summary>
    public InspectedSource Seen => seen;

    /// <summary>Why there is no picture; null when there is one.</summary>
    public Problem? Problem => problem;

    /// <summary>The picture; null where there is a problem, and where what is passed on is no image.</summary>
    public ConvertedImage? Image { get; init; }

    /// <summary>
    /// Whether this answer is the first with a picture that was made for it; all others are hits. True once.
    /// </summary>
    public bool TryClaimConversion() => seen.Cached is null && Interlocked.Exchange(ref _answers, 1) == 0;

    /// <summary>Its place at the edge, held until the last answer has ended.</summary>
    public AdmissionPermit? Place { get; init; }

    public void Dispose()
    {
        Image?.Dispose();
        Place?.Dispose();
        seen.Dispose();
    }
}
