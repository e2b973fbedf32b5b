using System.Globalization;
using System.Net;
using System.Text;
using Millrace.Billing.Rating;

namespace Millrace.Billing.Periods;

/// <summary>Renders an invoice as a printable HTML page without scripts or external resources.</summary>
internal static class InvoiceHtml
{
    private const string Style = """
        :root { color-scheme: light; }
        body { font: 14px/1.45 system-ui, sans-serif; color: #1a1d21; background: #fff; max-width: 52rem;
          margin: 2.5rem auto; padding: 0 1.5rem; }
        header { display: flex; justify-content: space-between; gap: 2rem; margin-bottom: 2rem; }
        h1 { font-size: 1.6rem; margin: 0 0 .25rem; }
        .seller { white-space: pre-line; text-align: right; color: #40464d; }
        dl { display: grid; grid-template-columns: max-content 1fr; gap: .15rem 1rem; margin: 0 0 1.5rem; }
        dt { color: #5b636b; } dd { margin: 0; }
        table { border-collapse: collapse; width: 100%; }
        th { text-align: left; font-weight: 600; border-bottom: 2px solid #1a1d21; padding: .4rem .5rem; }
        td { border-bottom: 1px solid #d9dde1; padding: .4rem .5rem; vertical-align: top; }
        .n { text-align: right; font-variant-numeric: tabular-nums; white-space: nowrap; }
        small { color: #5b636b; display: block; }
        tfoot td { border-bottom: 0; } tfoot .total td { font-weight: 700; font-size: 1.1rem;
          border-top: 2px solid #1a1d21; }
        @page { size: A4; margin: 18mm; }
        @media print { body { margin: 0; padding: 0; max-width: none; } tr { break-inside: avoid; } }
        """;

    public static byte[] Write(Invoice invoice, InvoiceLabels labels)
    {
        var page = new StringBuilder();
        AppendHeader(page, invoice, labels);
        page.Append("<table>\n<thead><tr><th>").Append(labels.Item)
            .Append("</th><th class=\"n\">Units</th><th class=\"n\">Price</th>")
            .Append("<th class=\"n\">Amount</th></tr></thead>\n<tbody>\n");
        foreach (var line in invoice.Lines) AppendRow(page, invoice, line, labels);
        page.Append("</tbody>\n");
        AppendFooter(page, invoice, labels);
        page.Append("</table>\n</body>\n</html>\n");
        return Encoding.UTF8.GetBytes(page.ToString());
    }

    private static void AppendHeader(StringBuilder page, Invoice invoice, InvoiceLabels labels) => page
        .Append("<!doctype html>\n<html lang=\"en\">\n<head>\n<meta charset=\"utf-8\">\n")
        .Append("<meta name=\"viewport\" content=\"width=device-width, initial-scale=1\">\n")
        .Append(CultureInfo.InvariantCulture,
            $"<title>Invoice {Escape(invoice.Number)}</title>\n<style>\n{Style}\n</style>\n")
        .Append("</head>\n<body>\n<header>\n<div>")
        .Append(CultureInfo.InvariantCulture,
            $"<h1>Invoice {Escape(invoice.Number)}</h1>{labels.Usage} {Escape(invoice.Period)}</div>\n")
        .Append(
            CultureInfo.InvariantCulture, $"<div class=\"seller\">{Escape(invoice.Seller)}</div>\n</header>\n<dl>\n")
        .Append(CultureInfo.InvariantCulture, $"<dt>{labels.Tenant}</dt><dd>{FormatTenant(invoice)}</dd>\n")
        .Append(CultureInfo.InvariantCulture, $"<dt>Date</dt><dd>{Escape(invoice.Date)}</dd>\n")
        .Append(CultureInfo.InvariantCulture, $"<dt>Currency</dt><dd>{Escape(invoice.Currency)}</dd>\n</dl>\n");

    private static void AppendRow(StringBuilder page, Invoice invoice, InvoiceLine line, InvoiceLabels labels) => page
        .Append(CultureInfo.InvariantCulture,
            $"<tr><td>{Escape(labels.GetDescription(line))}<small>{Escape(InvoiceLabels.FormatDateRange(line))}"
                + $"</small></td>")
        .Append(CultureInfo.InvariantCulture,
            $"<td class=\"n\">{(line.Unit is null ? "" : FormatGrouped(line.Units))}</td>")
        .Append(CultureInfo.InvariantCulture, $"<td class=\"n\">{FormatPrice(invoice, line, labels)}</td>")
        .Append(CultureInfo.InvariantCulture,
            $"<td class=\"n\">{Currency.FormatExact(line.AmountMicros, invoice.Currency)}</td></tr>\n");

    private static void AppendFooter(StringBuilder page, Invoice invoice, InvoiceLabels labels)
    {
        page.Append("<tfoot>\n");
        if (!invoice.RoundingMicros.IsZero)
        {
            var rounding = Currency.FormatExact(invoice.RoundingMicros, invoice.Currency);
            page.Append(CultureInfo.InvariantCulture,
                $"<tr><td colspan=\"3\">Rounding</td><td class=\"n\">{rounding}</td></tr>\n");
        }
        page.Append(CultureInfo.InvariantCulture,
            $"<tr class=\"total\"><td colspan=\"3\">{labels.Total}, {Escape(invoice.Currency)}</td>")
            .Append(CultureInfo.InvariantCulture, $"<td class=\"n\">{invoice.Total}</td></tr>\n</tfoot>\n");
    }

    // The bdi element prevents right-to-left characters in the name from reordering the text around it.
    private static string FormatTenant(Invoice invoice) => invoice.TenantName is { } name
        ? $"<bdi style=\"overflow-wrap: anywhere\">{Escape(name)}</bdi><small>{Escape(invoice.Tenant)}</small>"
        : Escape(invoice.Tenant);

    private static string FormatPrice(Invoice invoice, InvoiceLine line, InvoiceLabels labels)
    {
        if (line.Kind is LineKind.Included) return "included";
        if (line.PriceMicros is not { } price) return "";
        var text = Currency.FormatExact(price, invoice.Currency);
        if (line.Unit is null) return $"{text} {labels.PerMonth}";
        return line.PerUnits == 1 ? text : $"{text} {labels.Per} {FormatGrouped(line.PerUnits)}";
    }

    private static string FormatGrouped(long number) =>
        number.ToString("#,0", CultureInfo.InvariantCulture).Replace(",", "\u202f", StringComparison.Ordinal);

    private static string Escape(string text) => WebUtility.HtmlEncode(text);
}
