using System.Text;
using System.Text.Json.Nodes;
using Millrace.Billing.Plans;
using Millrace.Core.Plans;
using Millrace.Management.Plans;
using Millrace.Testing;

namespace Millrace.Billing.Tests.Plans;

/// <summary>Tests both kinds of plan file: billing's, and the single plan of <c>millrace plans put</c>.</summary>
public sealed class PlanFileTests
{
    private const string Lenient = """
        { // Prices for 2026.
          "$schema": "x", "_comment": { "any": [1] },
          "Plans": { "_note": "ignored", "basic": [ {
            "from": "2026-01-01T00:00:00Z", "currency": "EUR", "monthlyMicros": 2000.0, /* micros */
            "charges": [ { "unit": "stored-bytes", "includedUnits": "5", "perUnits": 1e9,
              "tiers": [ { "upToUnits": null, "priceMicros": 7 }, ], }, ], } ],
            "free": [ { "from": "2026-01-01T00:00:00Z", "currency": "EUR" } ] },
          "tenants": { "acme": [ { "plan": "basic", "from": "2026-01-01T00:00:00Z" } ] },
          "names": { "acme": "Åcme" },
        }
        """;

    [Theory]
    [InlineData("utf-8")]
    [InlineData("utf-16")]
    public async Task Parse_WithTheSyntaxOfSettingsFiles_ReadsThePrices(string encodingName)
    {
        var encoding = Encoding.GetEncoding(encodingName);
        var cancel = TestContext.Current.CancellationToken;

        var file = PlanFile.Parse([.. encoding.GetPreamble(), .. encoding.GetBytes(Lenient)], "plans.json");

        var period = await file.ReadAsync(DateTimeOffset.MinValue, DateTimeOffset.MaxValue, cancel).SingleAsync(cancel);
        var charge = Assert.Single(period.Prices.Charges);
        Assert.Equal(("Åcme", 2000), (period.TenantName, period.Prices.MonthlyMicros));
        Assert.Equal((UsageUnit.StoredBytes, 5, 1_000_000_000), (charge.Unit, charge.IncludedUnits, charge.PerUnits));
        Assert.Equal([new PriceTier(null, 7)], charge.Tiers);
    }

    [Theory]
    [InlineData("2000.0", "2000.5", 4, "integer")]
    [InlineData("2000.0", "10.000", 4, "10000")]
    [InlineData("\"5\"", "\"10.000\"", 5, "10000")]
    [InlineData("2000.0", "1e19", 4, "integer")]
    [InlineData("2000.0", "null", 4, "plans.basic[0].monthlyMicros")]
    [InlineData("2000.0,", "2000.0 x", 4, "JSON")]
    [InlineData("\"monthlyMicros\"", "\"monthlyMicro\"", 4, "'monthlyMicros'")]
    [InlineData("\"monthlyMicros\": 2000.0", "\"CURRENCY\": \"USD\"", 4, "currency")]
    [InlineData("\"stored-bytes\"", "\"storage\"", 5, "StoredBytes")]
    [InlineData("\"tiers\": [ {", "\"tiers\": [ null, {", 6, "object")]
    [InlineData(", \"currency\": \"EUR\" }", " }", 7, "currency")]
    [InlineData("\"plan\": \"basic\",", "", 8, "plan")]
    [InlineData("\"Åcme\"", "[]", 9, "string")]
    [InlineData("\"Åcme\"", "\"\\ud800\"", 9, "Unicode")]
    [InlineData("{ // Prices", "[ // Prices", 1, "object")]
    public void Parse_WithAMistake_NamesTheLineAndWhatWasExpected(string text, string mistake, int line, string named)
    {
        var error = Assert.Throws<InvalidDataException>(() => Parse(text, mistake));

        Assert.Contains($"line {line}:", error.Message, StringComparison.Ordinal);
        Assert.Contains(named, error.Message.Split(':', 2)[1], StringComparison.Ordinal);
    }

    [Fact]
    public void Parse_WithTheUnboundedTierTwice_IsRejected() => Assert.Throws<InvalidDataException>(
        () => Parse("\"tiers\": [ {", "\"tiers\": [ { \"priceMicros\": 7 }, {"));

    [Fact]
    public void Parse_WithACurrencyThatDoesNotExist_IsRejected() =>
        Assert.Throws<InvalidDataException>(() => Parse("EUR", "EUO"));

    [Fact]
    public void Parse_WithRandomDamage_ThrowsOnlyInvalidData()
    {
        var (random, valid) = (new Random(37), Encoding.UTF8.GetBytes(Lenient));
        var rejected = 0;
        for (var i = 0; i < 1_000; i++)
        {
            var (start, length, target) = (random.Next(valid.Length), random.Next(40), random.Next(valid.Length));
            byte[] text = i % 2 == 0
                ? [.. valid.Take(start), .. valid.Skip(start + length)]
                : [.. valid.Take(target), .. valid.Skip(start).Take(length % 4), .. valid.Skip(target + 1)];

            if (Record.Exception(() => PlanFile.Parse(text, "plans.json")) is not { } error) continue;
            Assert.True(error is InvalidDataException, $"{error}\n{Encoding.UTF8.GetString(text)}");
            rejected++;
        }
        Assert.InRange(rejected, 500, 999);
    }

    [Fact]
    public void ReadDocument_ReturnsTheStrictRequestBody()
    {
        using var folder = new TemporaryDirectory();
        var path = Path.Combine(folder.Path, "basic.json");
        File.WriteAllText(path, """
            { "plan": "basic", "version": 3, "currency": "EUR", // From 'plans show'.
              "limits": { "requestsPerSecond": 2.125, "burst": 2000.0, "inFlight": 1, "jobsOpen": 1, "bytesMax": 1,
                "pixelsMax": 1e8, "lanes": ["bulk",], "retentionSeconds": 60, "storedBytesMax": 5e9, } }
            """, Encoding.UTF8);

        var body = PlanDocument.Read(path);

        var expected = JsonNode.Parse("""
            { "currency": "EUR", "limits": { "requestsPerSecond": 2.125, "burst": 2000, "inFlight": 1, "jobsOpen": 1,
              "bytesMax": 1, "pixelsMax": 100000000, "lanes": ["bulk"], "retentionSeconds": 60,
              "storedBytesMax": 5000000000 } }
            """)!;
        Assert.Equal(expected.ToJsonString(), body.ToJsonString());
    }

    private static PlanFile Parse(string text, string replacement) => PlanFile.Parse(
        Encoding.UTF8.GetBytes(Lenient.Replace(text, replacement, StringComparison.Ordinal)), "plans.json");
}
