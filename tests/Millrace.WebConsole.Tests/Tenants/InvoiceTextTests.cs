using System.Text.Json;
using Millrace.Core.Reports;
using Millrace.WebConsole.Usage;

namespace Millrace.WebConsole.Tests.Tenants;

public sealed class InvoiceTextTests
{
    [Theory]
    [InlineData("2026-11-26T03:00:00Z", "Nov 26 to Nov 30, prorated for 4.88 of 30 days")]
    [InlineData("2026-11-01T00:00:00Z", null)]
    public void MonthlyFee_IsRoundedAndNamesItsProration(string from, string? expected)
    {
        var line = JsonSerializer.Deserialize<InvoiceItem>(
            $$"""{"kind":"monthly","amount":"4.695424","from":"{{from}}","until":"2026-12-01T00:00:00Z"}""",
            JsonSerializerOptions.Web)!;
        var invoice = new InvoiceDetails(null, "2026-11", "", "", "", null, "EUR", "4.70", 0, 0, [line]);

        Assert.Equal(("4.70 EUR", expected), (invoice.FormatAmount(line), line.FormatPeriod()));
    }
}
