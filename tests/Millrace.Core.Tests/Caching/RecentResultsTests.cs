using Millrace.Core.Caching;

namespace Millrace.Core.Tests.Caching;

public sealed class RecentResultsTests
{
    [Fact]
    public void Get_WithMoreTextsThanSlots_ReturnsTheResultOfEachText()
    {
        var results = new RecentResults<string>(text => text + "!");

        Parallel.For(0, 20_000, number => Assert.Equal($"{number % 3_000}!", results.Get($"{number % 3_000}")));
    }

    [Theory]
    [InlineData(10, 1)]
    [InlineData(10_000, 2)]
    public void Get_Twice_RemembersOnlyShortTexts(int length, int expected)
    {
        var calls = 0;
        var results = new RecentResults<int>(_ => ++calls);

        results.Get(new string('a', length));

        Assert.Equal(expected, results.Get(new string('a', length)));
    }
}
