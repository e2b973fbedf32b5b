using System.Net;
using static System.FormattableString;

namespace Millrace.Drills.Demo;

/// <summary>Draws the measurements of the demo or a drill as SVG, with the steps and their faults marked.</summary>
internal static class TimelineChart
{
    public const string Blue = "#0969da", Pale = "#6ea8e8", Purple = "#8250df", Red = "#cf222e", Amber = "#bf8700";

    private const int Width = 1000;
    private const int Left = 48;
    private const int Right = Width - 24;
    private const int Top = 54;
    private const int RowHeight = 100;
    private const int PlotHeight = 68;
    private const int Bottom = Top + (4 * RowHeight);
    private const int TimeLabelsMax = 15;

    public static string Draw(DemoReport report)
    {
        // Billing runs without load, so the chart ends shortly after the last response.
        var all = report.Timeline.Points;
        var points = all.Take(all.ToList().FindLastIndex(point => point.Responses > 0) + 8).ToList();
        Series[][] rows =
        [
            [
                new("Uploads per second", Blue, Values(point => point.Responses)),
                new("rejected (poison image or burst)", Amber, Values(point => point.Rejected)),
            ],
            [
                new("Median latency in ms", Blue, Values(point => point.MedianMs)),
                new("slowest", Pale, Values(point => point.SlowestMs)),
            ],
            [new("Tickets in the queue", Purple, Values(point => point.Waiting))],
            [new("Errors per second", Red, Values(point => point.Failed))],
        ];
        return Draw(
            "Requests, latency, queue and errors during the demo. Faults are shaded.", report.Timeline.Faults,
            report.Steps.Select(step => (step.Step.Label, step.Verdict, step.From)), rows);

        double?[] Values(Func<TimelineSecond, double?> select) => [.. points.Select(select)];
    }

    /// <param name="rows">Four rows, whose series have one value for each second.</param>
    public static string Draw(
        string title, IEnumerable<(string Name, double From, double To)> faults,
        IEnumerable<(string Label, string Verdict, double From)> steps, Series[][] rows)
    {
        var seconds = rows[0][0].Values.Length;
        var scale = (Right - Left) / (double)Math.Max(1, seconds);
        var labelStep = seconds > 20 * TimeLabelsMax ? 60 : 20;
        string[] parts =
        [
            $"<svg xmlns='http://www.w3.org/2000/svg' viewBox='0 0 {Width} {Bottom + 28}' role='img' "
                + "font-family='system-ui, sans-serif' font-size='12' fill='#57606a' stroke-linejoin='round'>",
            $"<title>{title}</title>",
            "<rect width='100%' height='100%' fill='#fff'/>",
            .. faults.Select(fault =>
                Invariant($"<rect class='fault' x='{X(fault.From):0.#}' width='{X(fault.To) - X(fault.From):0.#}' ")
                + $"y='{Top}' height='{Bottom - Top}' fill='#fdeee0'><title>{Escape(fault.Name)}</title></rect>"),
            .. steps.Select((step, index) => DrawStep(step.Label, step.Verdict, index + 1, X(step.From))),
            .. rows.Select((series, row) => DrawRow(row, scale, series)),
            .. Enumerable.Range(0, seconds).Where(second => second % labelStep == 0).Select(second =>
                Invariant($"<text x='{X(second):0}' y='{Bottom + 18}' text-anchor='middle'>{second} s</text>")),
            "</svg>\n",
        ];
        return string.Join('\n', parts);

        double X(double second) => Left + (second * scale);
    }

    public static string GetColor(string verdict) => verdict switch
    {
        "held" => "#1a7f37",
        "broken" => Red,
        _ => "#9a6700",
    };

    public static string Escape(string text) => WebUtility.HtmlEncode(text);

    // The labels alternate between two lines, because a step can be narrower than its label.
    private static string DrawStep(string label, string verdict, int number, double x)
    {
        var y = number % 2 == 1 ? 20 : 42;
        return Invariant($"<path d='M{x:0.#} {y - 12}V{Bottom}' stroke='#d0d7de'/><text x='{x + 4:0.#}' y='{y}'>")
            + $"<tspan fill='#1f2328' font-weight='600'>{Escape(label)}</tspan> "
            + $"<tspan fill='{GetColor(verdict)}'>{verdict}</tspan></text>";
    }

    private static string DrawRow(int row, double scale, Series[] series)
    {
        var baseline = Top + ((row + 1) * RowHeight);
        var top = RoundUp(series.SelectMany(line => line.Values).Max() ?? 0);
        var legend = string.Join(" · ", series.Select(line => $"<tspan fill='{line.Color}'>{line.Name}</tspan>"));
        string[] parts =
        [
            $"<path d='M{Left} {baseline}H{Right}M{Left} {baseline - PlotHeight}H{Right}' stroke='#e4e8ec'/>",
            $"<text x='{Left - 6}' y='{baseline + 4}' text-anchor='end'>0</text>",
            Invariant($"<text x='{Left - 6}' y='{baseline - PlotHeight + 4}' text-anchor='end'>{top}</text>"),
            $"<text x='{Left + 4}' y='{baseline - PlotHeight - 7}' font-weight='600'>{legend}</text>",
            .. Enumerable.Reverse(series).Select(line =>
                $"<path d='{Trace(line.Values)}' fill='none' stroke='{line.Color}' stroke-width='1.6'/>"),
        ];
        return string.Join('\n', parts);

        // A second without a measurement is a gap in the line.
        string Trace(double?[] values) => string.Concat(values.Select((value, second) =>
        {
            if (value is null) return "";
            var command = values.ElementAtOrDefault(second - 1) is null ? 'M' : 'L';
            var x = Left + ((second + 0.5) * scale);
            return Invariant($"{command}{x:0.#} {baseline - (value / top * PlotHeight):0.#}");
        }));
    }

    // Rounds up to one significant digit, and to at least 5.
    private static double RoundUp(double value)
    {
        var unit = Math.Pow(10, Math.Floor(Math.Log10(Math.Max(1, value))));
        return Math.Max(5, Math.Ceiling(value / unit) * unit);
    }

    /// <summary>A line of a chart. Null means that nothing was measured.</summary>
    public sealed record Series(string Name, string Color, double?[] Values);
}
