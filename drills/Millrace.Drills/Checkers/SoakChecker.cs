using System.Globalization;
using Millrace.Drills.History;

namespace Millrace.Drills.Checkers;

/// <summary>Checks the volume of a soak test, its availability and its treatment of poison images.</summary>
internal static class SoakChecker
{
    public const double FailureRateMax = 0.001;

    // 10,000 requests in 20 minutes.
    private const int RequestsPerMinuteMin = 500;

    /// <summary>Checks that there were enough requests, and that at least half of them needed a conversion.</summary>
    public static CheckResult CheckVolume(HistoryIndex facts, TimeSpan length)
    {
        var (requests, minimum) = (GetRequests(facts), (int)(length.TotalMinutes * RequestsPerMinuteMin));
        var converted = requests.Count(entry => HistoryIndex.IsOk(entry) && entry.CacheHits == 0);
        return CheckResult.Expect(
            "volume", requests.Count >= minimum && 2 * converted >= requests.Count,
            $"{requests.Count} requests (minimum {minimum}), of which {converted} were converted (minimum half)");
    }

    /// <summary>
    /// Checks that 99.9% of harmless requests succeeded. Polls and downloads of jobs count only if they fail, so that
    /// frequent polling cannot improve the result.
    /// </summary>
    public static CheckResult CheckAvailability(HistoryIndex facts, DateTimeOffset startedAt)
    {
        var failures = FailedRequests.Describe(facts, FailedRequests.Find(facts), startedAt).ToList();
        var total = GetRequests(facts).Count(HistoryIndex.IsOk) + failures.Count;
        var text = string.Create(
            CultureInfo.InvariantCulture,
            $"{1 - ((double)failures.Count / total):0.000 %} of {total} harmless requests succeeded; "
            + $"{failures.Count} failed (see failures.txt)");
        return CheckResult.From("availability", total, text, failures.Count > total * FailureRateMax ? failures : []);
    }

    /// <summary>Checks that no harmless image was rejected as unprocessable.</summary>
    public static CheckResult CheckHarmless(HistoryIndex facts)
    {
        var rejected = FailedRequests.Find(facts).Where(entry => entry.Status == "422")
            .Select(entry => $"{entry.F} {entry.Image}: {entry.Error}").ToList();
        return CheckResult.From(
            "harmless", GetRequests(facts).Count, $"{rejected.Count} harmless requests got 422", rejected);
    }

    /// <summary>Checks that every poison image was finally rejected, and cost a limited number of kernels.</summary>
    public static CheckResult CheckPoison(HistoryIndex facts, int kernelsMax)
    {
        var images = facts.GetEntries(Operation.KernelLoss).ToList();
        var responses = facts.GetEntries(Operation.Poison).ToLookup(entry => entry.Key);
        var costs = string.Join(", ", images.Select(image => $"{image.Key} {image.Units}"));
        return CheckResult.From(
            "poison", images.Count, $"kernels lost per image (limit {kernelsMax}): {costs}",
            images.Count == 0
                ? ["no poison image was sent"]
                : [.. images.SelectMany(image => FindViolations(image, [.. responses[image.Key]], kernelsMax))]);
    }

    private static IEnumerable<string> FindViolations(HistoryEntry image, List<HistoryEntry> responses, int kernelsMax)
    {
        if (image.Units == 0 || image.Units > kernelsMax) yield return $"{image.Key}: cost {image.Units} kernels";
        if (responses.Exists(HistoryIndex.IsOk)) yield return $"{image.Key}: was converted";
        if (!responses.Exists(entry => entry.Error == image.Status))
            yield return $"{image.Key}: was never rejected with {image.Status}";
    }

    private static List<HistoryEntry> GetRequests(HistoryIndex facts) =>
        [.. facts.GetEntries(Operation.Convert).Concat(facts.Submits).Where(end => end.Type is not EntryType.Invoke)];
}
