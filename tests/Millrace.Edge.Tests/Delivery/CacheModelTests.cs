using static Millrace.Edge.Tests.Delivery.ModelEvent;

namespace Millrace.Edge.Tests.Delivery;

/// <summary>Checks random histories against <see cref="CacheModel"/>, and tests the checker itself.</summary>
public sealed class CacheModelTests
{
    private static readonly ModelUrl Url = new("anna", "a.png", 20, "red");
    private static readonly Confirmed First = new("a.png", 1, new ModelPolicy(null, 60, 30, 300), At: 0);

    public static TheoryData<int> ManySeeds => [.. Enumerable.Range(100, 40)];

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public Task RandomHistory_NeverServesImageOlderThanAllowed(int seed) => CheckAsync(seed, steps: 120);

    [Theory]
    [Trait("Length", "long")]
    [MemberData(nameof(ManySeeds))]
    public Task LongRandomHistory_NeverServesImageOlderThanAllowed(int seed) => CheckAsync(seed, steps: 400);

    [Fact]
    public void FindViolation_WhenResponseIsNotAllowed_ReturnsItsIndex()
    {
        ModelEvent[][] histories =
        [
            [new Served(Url, 1, 0)],
            [First, new Served(Url, 2, 0)],
            [First with { Source = "b.png" }, new Served(Url, 1, 0)],
            [First, new Served(Url, 1, 91)],
            [new OriginFailed(), First, new Served(Url, 1, 91)],
            [First, new OriginFailed(), new Served(Url, 1, 361)],
            [First, new NotFound("a.png"), new OriginFailed(), new Served(Url, 1, 1)],
            [First, new Purged("anna", null, null), new Served(Url, 1, 1)],
            [First, new Purged("anna", "a.png", null), new Served(Url, 1, 1)],
            [First, new Purged("anna", null, "red"), new Served(Url, 1, 1)],
        ];

        Assert.All(histories, history => Assert.Equal(history.Length - 1, CacheModel.FindViolation(history)));
    }

    [Fact]
    public void FindViolation_WhenEveryResponseIsAllowed_ReturnsNull()
    {
        ModelEvent[][] histories =
        [
            [First, new Served(Url, 1, 90)],
            [First, new OriginFailed(), new Served(Url, 1, 360)],
            [First, new Purged("anna", null, null), new NotFound("a.png"), First, new Served(Url, 1, 1)],
            [First, new Purged("bob", null, null), new NotFound("b.png"), new Served(Url, 1, 1)],
            [First, new Purged("anna", "b.png", null), new Purged("anna", null, "blue"), new Served(Url, 1, 1)],
        ];

        Assert.All(histories, history => Assert.Null(CacheModel.FindViolation(history)));
    }

    private static async Task CheckAsync(int seed, int steps)
    {
        var history = await CacheHistory.RunAsync(seed, steps);

        if (CacheModel.FindViolation(history) is { } index)
        {
            var recent = string.Join('\n', history.Take(index + 1).TakeLast(80));
            Assert.Fail($"With seed {seed}, the last of these events violates the model:\n{recent}");
        }
        // An edge that always fails or never caches would also satisfy the model.
        var confirmations = history.OfType<Confirmed>().Select(each => (each.Source, each.At)).ToHashSet();
        var hits = history.OfType<Served>().Count(each => !confirmations.Contains((each.Url.Source, each.At)));
        Assert.True(hits >= steps / 10, $"Only {hits} responses were served from the cache.");
    }
}
