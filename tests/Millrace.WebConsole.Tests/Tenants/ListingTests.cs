using System.Globalization;
using Millrace.Core.Api;
using Millrace.WebConsole.Originals;

namespace Millrace.WebConsole.Tests.Tenants;

public sealed class ListingTests
{
    [Fact]
    public async Task Sort_ByName_ComparesNumbersByValueAndIgnoresCaseAndAccents()
    {
        string[] names = ["0", "2", "010", "99999999999999999999", "a.jpg", "a copy.jpg", "a9", "A10", "Äpfel", "b"];

        var listing = await ReadAsync([.. names.Order(StringComparer.Ordinal)], 0);

        Assert.Equal(names, listing.Sort(new()).Select(entry => entry.Path));
    }

    [Theory]
    [InlineData(5_000, 0, "4999", 5_000)]
    [InlineData(5_001, 4_999, "0", 5_000)]
    [InlineData(11_000, 5_000, "5000", 10_000)]
    [InlineData(11_000, 99_000, "10000", 11_000)]
    public async Task Read_ReturnsThePartWithAnEntry_AndSortsOnlyACompleteList(int count, int at, string first, int end)
    {
        var listing = await ReadAsync([.. Enumerable.Range(0, count).Select(number => $"{number}")], at);

        Assert.Equal((first, end), (listing.Sort(new(IsReversed: true))[0].Path, listing.End));
        Assert.True(listing.Contains(at));
    }

    // Like a search, this returns fewer entries than requested.
    private static Task<Listing> ReadAsync(string[] names, int index) => Listing.ReadAsync(
        (cursor, limit) =>
        {
            var start = int.Parse(cursor ?? "0", CultureInfo.InvariantCulture);
            var end = Math.Min(names.Length, start + Math.Min(limit, 700));
            var next = end < names.Length ? $"{end}" : null;
            return Task.FromResult(new OriginalPageDto([], next, 0, 0, null) { Folders = names[start..end] });
        },
        index);
}
