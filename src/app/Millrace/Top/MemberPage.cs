namespace Millrace.Top;

/// <summary>What a member answered when it was asked for its metrics.</summary>
/// <param name="Address">Where it was asked.</param>
/// <param name="At">When it had answered, by <see cref="TimeProvider.GetTimestamp"/>.</param>
/// <param name="Samples">Those that are looked at; empty when it failed.</param>
/// <param name="Failure">Why there are none, as a sentence without a full stop; null when there are.</param>
internal sealed record MemberPage(Uri Address, long At, IReadOnlyList<Sample> Samples, string? Failure)
{
    /// <summary>The sum of a gauge's values; null when the member has no such gauge.</summary>
    public double? Sum(string name)
    {
        double? sum = null;
        foreach (var sample in Samples)
        {
            if (sample.Name == name) sum = (sum ?? 0) + sample.Value;
        }
        return sum;
    }
}
