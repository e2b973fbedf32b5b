using System.Globalization;
using static Millrace.Edge.Tests.Delivery.CachingEdge;

namespace Millrace.Edge.Tests.Delivery;

/// <summary>Tests the conditional requests of image URLs against RFC 9110, section 13.</summary>
public sealed class ConditionalRequestTests
{
    private const string Photo = "local:///photo.png";

    [Theory]
    [InlineData("If-None-Match: TAG", 304)]
    [InlineData("If-None-Match: \"other\", W/TAG", 304)]
    [InlineData("If-None-Match: *", 304)]
    [InlineData("If-None-Match: \"other\"|If-Modified-Since: MODIFIED", 200)]
    [InlineData("If-Modified-Since: MODIFIED", 304)]
    [InlineData("If-Modified-Since: RFC850", 304)]
    [InlineData("If-Modified-Since: ASCTIME", 304)]
    [InlineData("If-Modified-Since: EARLIER", 200)]
    [InlineData("If-Modified-Since: yesterday", 200)]
    [InlineData("If-Match: \"other\", TAG", 200)]
    [InlineData("If-Match: *", 200)]
    [InlineData("If-Match: W/TAG", 412)]
    [InlineData("If-Match: \"other\"", 412)]
    [InlineData("If-Match: \"other\"|If-None-Match: TAG", 412)]
    [InlineData("If-Match: TAG|If-None-Match: TAG", 304)]
    [InlineData("If-Match: TAG|If-Unmodified-Since: EARLIER", 200)]
    [InlineData("If-Unmodified-Since: MODIFIED", 200)]
    [InlineData("If-Unmodified-Since: EARLIER|If-None-Match: TAG", 412)]
    public async Task Get_WithOrWithoutACachedResult_EvaluatesTheConditionsInOrder(string conditions, int status)
    {
        await using var edge = await StartAsync();
        var tag = (await edge.GetAsync(Url("w:20", Photo))).Header("ETag");
        var headers = conditions.Split('|').Select(line => line.Split(": "))
            .Select(parts => (parts[0], Expand(parts[1], tag))).ToArray();

        var cached = await edge.GetAsync(Url("w:20", Photo), headers);
        var uncached = await edge.GetAsync(Url("w:20/bc:1", Photo), headers);

        var expected = (status, status == 412 ? "" : tag);
        Assert.All([cached, uncached], reply => Assert.Equal(expected, (reply.Status, reply.Header("ETag"))));
    }

    [Theory]
    [InlineData("If-None-Match", "*")]
    [InlineData("If-Match", "\"other\"")]
    public async Task Get_ThatCausesAConversionButGetsNoImage_IsBilled(string name, string value)
    {
        await using var edge = await StartAsync();

        var first = await edge.GetAsync(Url("w:20", Photo), (name, value));
        var second = await edge.GetAsync(Url("w:20", Photo), (name, value));

        var (converted, cached) = (await edge.GetUsageAsync(first), await edge.GetUsageAsync(second));
        Assert.Equal((true, 0L, false), (converted.IsBillable, converted.BytesOut, cached.IsBillable));
    }

    [Theory]
    [InlineData("If-None-Match")]
    [InlineData("If-Match")]
    public async Task Get_OfAMissingSource_IgnoresTheCondition(string name)
    {
        await using var edge = await StartAsync();

        Assert.Equal(404, (await edge.GetAsync(Url("w:20", "local:///none.png"), (name, "*"))).Status);
    }

    private static string Expand(string value, string tag)
    {
        var modified = MemorySourceStore.ModifiedAt;
        return value switch
        {
            "MODIFIED" => modified.ToString("R"),
            "EARLIER" => modified.AddSeconds(-1).ToString("R"),
            "RFC850" => modified.ToString("dddd, dd-MMM-yy HH:mm:ss 'GMT'", CultureInfo.InvariantCulture),
            "ASCTIME" => FormattableString.Invariant($"{modified:ddd MMM} {modified.Day,2} {modified:HH:mm:ss yyyy}"),
            _ => value.Replace("TAG", tag, StringComparison.Ordinal),
        };
    }
}
