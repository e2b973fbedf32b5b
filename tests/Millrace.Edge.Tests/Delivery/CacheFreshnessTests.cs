using Millrace.Edge.Delivery.Cache;
using Millrace.Edge.Delivery.Sources;

namespace Millrace.Edge.Tests.Delivery;

public sealed class CacheFreshnessTests
{
    private static readonly DateTimeOffset Noon = new(2026, 12, 21, 12, 0, 0, TimeSpan.Zero);

    private static readonly ImageCacheOptions Settings = new()
    {
        SourceTtl = TimeSpan.FromSeconds(10),
        StaleWhileAsked = TimeSpan.FromSeconds(20),
        StaleOnError = TimeSpan.FromSeconds(30),
    };

    /// <summary>
    /// Each number is the age in seconds at which the condition stops being true. 0 means that it is never true.
    /// </summary>
    [Theory]
    [InlineData(null, 10, 30, 40)]
    [InlineData("public", 10, 30, 40)]
    [InlineData("max-age=100", 100, 120, 130)]
    [InlineData("max-age=100, s-maxage=5", 5, 0, 0)]
    [InlineData("s-maxage=5, stale-while-revalidate=6", 5, 11, 0)]
    [InlineData("max-age=5, stale-while-revalidate=1, stale-if-error=2", 5, 6, 7)]
    [InlineData("max-age=5, stale-while-revalidate=0, stale-if-error=\"2\"", 5, 0, 7)]
    [InlineData("max-age=5, must-revalidate, stale-if-error=100", 5, 0, 0)]
    [InlineData("max-age=5, proxy-revalidate", 5, 0, 0)]
    [InlineData("no-cache, stale-while-revalidate=100", 0, 0, 0)]
    [InlineData("max-age=5, stale-while-revalidate=soon", 5, 25, 35)]
    [InlineData("no-cache, max-age=60", 0, 0, 0)]
    [InlineData("max-age=soon, PRIVATE", 0, 0, 0)]
    [InlineData("max-age=soon", 0, 20, 30)]
    [InlineData("max-age=0, stale-while-revalidate=99999999999999999999", 0, int.MaxValue, 30)]
    public void Freshness_FollowsSourceCacheControl(string? terms, int held, int whileAsked, int onError)
    {
        var source = new SourceVersion { CacheControl = terms, SaidAt = Noon };

        Check(held, now => Freshness.Evaluate(source, Settings, now).IsFresh);
        Check(whileAsked, now => Freshness.Evaluate(source, Settings, now).AllowsStaleWhileRevalidate);
        Check(onError, now => Freshness.Evaluate(source, Settings, now).AllowsStaleIfError);
    }

    [Fact]
    public void Parse_RandomText_NeverThrowsOrOverlooksPrivate()
    {
        var random = new Random(32);
        string[] parts = ["max-age", "s-maxage", "=", ",", ";", "\"", " ", "-1", "99999999999", "no-cache", "\0", "é"];

        for (var round = 0; round < 5_000; round++)
        {
            var noise = string.Concat(random.GetItems(parts, random.Next(12)));
            Assert.False(CacheDirectives.Parse(noise + ", private").IsStorable, noise);
            Assert.True(CacheDirectives.Parse(noise).IsStorable, noise);
        }
    }

    private static void Check(int seconds, Func<DateTimeOffset, bool> holds)
    {
        Assert.Equal(seconds > 0, holds(Noon));
        Assert.Equal(seconds > 0, holds(Noon.AddSeconds(seconds - 1)) && seconds > 0);
        Assert.False(holds(Noon.AddSeconds(seconds)));
        Assert.False(holds(Noon.AddSeconds(-1)));
    }
}
