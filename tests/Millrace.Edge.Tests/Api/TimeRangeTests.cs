using System.Globalization;
using Millrace.Edge.Tests.Originals;
using Millrace.Edge.Tests.UploadEvents;

namespace Millrace.Edge.Tests.Api;

public sealed class TimeRangeTests
{
    [Theory]
    [InlineData("/v1/originals", "originals")]
    [InlineData("/v1/jobs", "jobs")]
    [InlineData("/v1/webhooks/deliveries", "deliveries")]
    public async Task Listing_WithSinceAndUntil_HasOnlyThatPeriodOnAllPages(string path, string field)
    {
        await using var edge = await EventServer.StartAsync();
        var time = edge.Server.Parts.Time;
        List<string> hours = [];
        for (var hour = 0; hour < 4; hour++)
        {
            hours.Add(time.GetUtcNow().UtcDateTime.ToString("O", CultureInfo.InvariantCulture));
            time.Shift(TimeSpan.FromMinutes(30));
            await edge.PutAsync($"/v1/originals/{hour}.png?webhook=here");
            await edge.Server.SubmitAsync();
            time.Shift(TimeSpan.FromMinutes(30));
        }
        var all = await ListAsync("");

        Assert.Equal(all[1..3], await ListAsync($"since={hours[1]}&until={hours[3]}"));
        Assert.Equal(3, (await ListAsync($"since={hours[1]}")).Count);
        Assert.Single(await ListAsync($"until={hours[1]}"));
        Assert.Equal(4, (await ListAsync("since=0001-01-01T00:00:00Z&until=9999-12-31T23:59:59Z")).Count);
        Assert.Empty(await ListAsync("until=1960-01-01T00:00:00Z"));
        Assert.Equal("400 bad-parameter", (await edge.GetAsync($"{path}?since=yesterday")).Outcome);

        async Task<List<string>> ListAsync(string query)
        {
            List<string> items = [];
            for (var cursor = ""; cursor is not null;)
            {
                var page = (await edge.GetAsync($"{path}?limit=1&cursor={cursor}&{query}")).Json();
                items.AddRange(page.GetProperty(field).EnumerateArray().Select(item => item.GetRawText()));
                cursor = page.GetProperty("next").GetString();
            }
            return items;
        }
    }
}
