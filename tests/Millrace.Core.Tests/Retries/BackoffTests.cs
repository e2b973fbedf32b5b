using Millrace.Core.Retries;

namespace Millrace.Core.Tests.Retries;

public sealed class BackoffTests
{
    private static readonly TimeSpan First = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan Longest = TimeSpan.FromSeconds(1);

    [Fact]
    public void Next_AfterEachFailure_DoublesUpToMaximum()
    {
        var backoff = new Backoff(First, Longest);

        var waits = Enumerable.Range(0, 6).Select(_ => backoff.Next().TotalMilliseconds).ToList();
        backoff.Reset();

        Assert.Equal([100, 200, 400, 800, 1000, 1000], waits);
        Assert.Equal(First, backoff.Next());
    }

    [Theory]
    [InlineData(0, 100)]
    [InlineData(3, 400)]
    [InlineData(int.MaxValue, 1000)]
    public void ComputeDelay_WithAnyFailureCount_StaysWithinBounds(int failures, int milliseconds) =>
        Assert.Equal(TimeSpan.FromMilliseconds(milliseconds), Backoff.ComputeDelay(First, failures, Longest));

    [Fact]
    public void ComputeDelay_WithoutMaximum_DoesNotOverflow() =>
        Assert.Equal(TimeSpan.MaxValue, Backoff.ComputeDelay(TimeSpan.FromDays(1), int.MaxValue, TimeSpan.MaxValue));

    [Fact]
    public void Jitter_WithManySamples_CoversRangeWithoutExceedingIt()
    {
        var jitter = new Jitter(new Random(1));

        AssertRange(jitter.Around, 0.5, 1.5);
        AssertRange(jitter.Within, 0, 1);
        AssertRange(jitter.AtLeast, 1, 1.25);
    }

    private static void AssertRange(Func<TimeSpan, TimeSpan> spread, double from, double to)
    {
        var parts = Enumerable.Range(0, 1000).Select(_ => spread(Longest) / Longest).ToList();
        var tenth = (to - from) / 10;
        Assert.InRange(parts.Min(), from, from + tenth);
        Assert.InRange(parts.Max(), to - tenth, to);
    }
}
