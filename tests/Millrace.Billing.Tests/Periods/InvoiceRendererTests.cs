using System.Net;
using System.Text;
using Microsoft.VisualBasic.FileIO;
using Millrace.Billing.Periods;
using Millrace.Billing.Rating;
using Millrace.Core.Plans;

namespace Millrace.Billing.Tests.Periods;

/// <summary>
/// The output of an invoice format version must never change, because frozen months are regenerated with that version.
/// </summary>
public sealed class InvoiceRendererTests
{
    [Theory]
    [InlineData(1, "9ae62e506b54ada3", "1d79d7e5b9273e76", "86b308a526afcfd3")]
    [InlineData(2, "b67e52f8815e507a", "31090ea0e5cbe269", "39e855234ca97810")]
    public void Render_ForEachVersion_MatchesPinnedHashes(int version, string json, string csv, string html)
    {
        var made = InvoiceRenderer.Render(version == 1 ? Sample() : NamedSample("<Acme> & \"Söhne\""), version);

        Assert.Equal((json, csv, html), (Hash(made.Json), Hash(made.Csv), Hash(made.Html)));
    }

    [Fact]
    public void Latest_EveryVersionHasPinnedHashes()
    {
        var held = typeof(InvoiceRendererTests).GetMethod(nameof(Render_ForEachVersion_MatchesPinnedHashes))!
            .GetCustomAttributesData().Count(attribute => attribute.AttributeType == typeof(InlineDataAttribute));

        Assert.Equal(InvoiceRenderer.Latest, held);
    }

    [Theory]
    [InlineData("=HYPERLINK(\"x\")", "'=HYPERLINK(\"x\")")]
    [InlineData("-2+3", "'-2+3")]
    [InlineData("  @SUM(1,2)", "'  @SUM(1,2)")]
    [InlineData("a;=1+1", "a;'=1+1")]
    [InlineData("<script>alert(1)</script>", "<script>alert(1)</script>")]
    [InlineData("Müller-Lüdenscheidt, \"M+L\"", "Müller-Lüdenscheidt, \"M+L\"")]
    public void Render_WithAnyName_ShowsItAsText(string name, string cell)
    {
        var made = InvoiceRenderer.Render(NamedSample(name) with { Seller = name }, InvoiceRenderer.Latest);

        using var csv = new TextFieldParser(new MemoryStream(made.Csv)) { Delimiters = [","] };
        Assert.Equal(["tenant_name", "issuer"], csv.ReadFields()![^2..]);
        Assert.Equal([cell, cell], csv.ReadFields()![^2..]);
        var html = Encoding.UTF8.GetString(made.Html);
        var element = html[html.IndexOf("<bdi", StringComparison.Ordinal)..].Split('<', '>')[2];
        Assert.Equal(name, WebUtility.HtmlDecode(element));
        Assert.DoesNotContain("<script", html, StringComparison.Ordinal);
    }

    private static string Hash(byte[] bytes) => SmallObjects.Hash(bytes)[..16];

    // Covers every line kind, every unit that existed in version 1, and text that must be escaped.
    private static Invoice Sample() => new()
    {
        Number = "M00000042",
        Period = "2026-11",
        Date = "2026-12-01",
        Seller = "Mill & Race\n1 <Water> Lane",
        Tenant = "=acme, \"inc\"",
        Currency = "EUR",
        Lines =
        [
            Line(LineKind.Monthly, null, 1, 1, 10_000_000, 5_145_835),
            Line(LineKind.Included, UsageUnit.StandardResults, 1_000, 1_000, 0, 0),
            .. Enum.GetValues<UsageUnit>().Where(unit => unit < UsageUnit.CacheHits)
                .Select(unit => Line(LineKind.Use, unit, 1_234_567, 1_000, 500_000, 617_283)),
            Line(LineKind.Late, UsageUnit.AvifResults, 4, 1, null, 3_000_000),
        ],
        RoundingMicros = 1_467,
        TotalMicros = 11_851_000,
    };

    // Adds what version 2 introduced.
    private static Invoice NamedSample(string name) => Sample() with
    {
        TenantName = name,
        Lines =
        [
            .. Sample().Lines, Line(LineKind.Use, UsageUnit.CacheHits, 5, 1, 0, 0),
            Line(LineKind.Use, UsageUnit.StoredBytes, 5_000_000_000, 1_000_000_000, 20_000, 100_000),
        ],
    };

    private static InvoiceLine Line(
        LineKind kind, UsageUnit? unit, long units, long perUnits, long? price, long amount) => new()
        {
            Kind = kind,
            Period = "2026-11",
            Plan = "basic",
            PlanVersion = 2,
            From = new(2026, 11, 1, 0, 0, 0, TimeSpan.Zero),
            Until = new(2026, 11, 16, 10, 30, 0, 500, TimeSpan.Zero),
            Unit = unit,
            Units = units,
            PerUnits = perUnits,
            PriceMicros = price,
            AmountMicros = amount,
        };
}
