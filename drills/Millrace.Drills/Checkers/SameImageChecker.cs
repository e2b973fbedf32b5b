
namespace Millrace.Drills.Checkers;

/// <summary>
/// Checks that a source and transform always give the same bytes. This detects, for example, a cache entry that was
/// partially written when its edge was killed.
/// </summary>
internal static class SameImageChecker
{
    public static CheckResult Check(HistoryIndex facts, string operation)
    {
        var images = facts.GetEntries(operation).Where(HistoryIndex.IsOk)
            .DistinctBy(entry => (entry.Image, entry.Sha256)).CountBy(entry => entry.Image).ToList();
        var wrong = images.Where(image => image.Value > 1)
            .Select(image => $"{image.Key}: {image.Value} different results").ToList();
        var text = $"{wrong.Count} of {images.Count} images had varying results";
        return CheckResult.From("bytes", images.Count, text, wrong) with { IsSafetyRule = true };
    }
}
