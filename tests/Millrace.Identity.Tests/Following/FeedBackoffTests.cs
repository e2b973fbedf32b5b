using Microsoft.Extensions.Options;
using Microsoft.Extensions.Time.Testing;
using Millrace.Core.Retries;
using Millrace.Identity.Following;

namespace Millrace.Identity.Tests.Following;

public sealed class FeedBackoffTests
{
    private readonly FakeTimeProvider _time = new();
    private readonly FeedBackoff _backoff;

    public FeedBackoffTests() =>
        _backoff = new FeedBackoff(new Jitter(new Random(1)), Options.Create(new IdentityOptions()), _time);

    [Fact]
    public void RecordFailure_WhenRepeated_BacksOffWithJitterUpToLimit()
    {
        var waits = Enumerable.Range(0, 50).Select(_ => _backoff.RecordFailure()).ToList();

        Assert.InRange(waits[0], TimeSpan.FromMilliseconds(50), TimeSpan.FromMilliseconds(150));
        Assert.All(waits[10..], wait => Assert.InRange(wait, TimeSpan.FromSeconds(0.5), TimeSpan.FromSeconds(1.5)));
        Assert.Equal(waits.Count, waits.Distinct().Count());
    }

    [Fact]
    public void IsSnapshotAllowed_AfterOnlyFailures_IsTrue()
    {
        for (var i = 0; i < 50; i++) _backoff.RecordFailure();

        Assert.True(_backoff.IsSnapshotAllowed());
    }

    [Fact]
    public void GetSnapshotDelay_WhileDigestsMismatch_DoublesUpToTenMinutes()
    {
        var waits = new List<double>();
        for (var i = 0; i < 12; i++)
        {
            _backoff.RecordSnapshotAttempt();
            waits.Add(_backoff.GetSnapshotDelay().TotalSeconds);
            _time.Advance(_backoff.GetSnapshotDelay());
            Assert.True(_backoff.IsSnapshotAllowed());
        }

        Assert.Equal([1, 2, 4, 8, 16, 32, 64, 128, 256, 512, 600, 600], waits);
        _backoff.RecordDigestMatch();
        Assert.True(_backoff.IsSnapshotAllowed());
    }
}
