using static Millrace.Drills.Demo.TimelineChart;

namespace Millrace.Drills.Demo;

/// <summary>Renders a demo's results as one HTML page that loads nothing else.</summary>
internal static class DemoPage
{
    public static string Render(DemoReport report) => $$"""
        <!doctype html>
        <html lang="en">
        <meta charset="utf-8">
        <meta name="viewport" content="width=device-width, initial-scale=1">
        <title>A Millrace region under faults</title>
        <style>
          body { max-width: 1040px; margin: 32px auto; padding: 0 16px; font: 16px/1.5 system-ui, sans-serif }
          figure { margin: 24px 0; overflow-x: auto } svg { min-width: 760px }
          figcaption, dt, .note { color: #57606a } figcaption { font-size: 14px }
          section { border-top: 1px solid #d0d7de; padding: 4px 0 } h2 { font-size: 18px; margin: 12px 0 8px }
          h2 b { margin-left: 8px; padding: 2px 10px; border-radius: 12px; color: #fff; font-size: 14px }
          dl { display: grid; grid-template-columns: 96px 1fr; gap: 2px 8px; margin: 0 0 12px }
          dd { grid-column: 2; margin: 0; overflow-wrap: anywhere }
        </style>
        <h1>A Millrace region under faults</h1>
        <p><strong>{{Escape(report.Summary)}}</strong></p>
        <p class="note">Three edges, three RabbitMQ nodes, two workers and a webhook sender (regional), with
        management and billing (global), ran on one machine. {{Escape(string.Join(' ', report.Notes))}}</p>
        <figure>
        {{Draw(report)}}
        <figcaption>A shaded period lasts from a fault until its process is ready again. Latency and errors are those of
        the steady tenants, measured by their clients. The queue is measured by <code>millrace top</code>. Time counts
        from the start of the load, which ends before the bill.</figcaption>
        </figure>
        {{string.Concat(report.Steps.Select((step, index) => RenderStep(report, step, index + 1)))}}
        </html>

        """;

    private static string RenderStep(DemoReport report, StepResult result, int number)
    {
        var faults = report.Timeline.Faults.Where(fault => fault.From >= result.From && fault.From < result.To)
            .Select(fault => FormattableString.Invariant(
                $"<dt>Fault</dt><dd>{Escape(fault.Name)}, from {fault.From:0.0} s to {fault.To:0.0} s</dd>"));
        var observations = result.Observations.Select(check =>
        {
            var state = StepResult.Name(check.State);
            var mark = state == "held" ? "" : $"<b style='color: {GetColor(state)}'>{state}:</b> ";
            return $"<dd>{mark}{string.Join("<br>", check.Examples.Prepend(check.Text).Select(Escape))}</dd>";
        });
        return $"""
            <section>
            <h2>{number}. {Escape(result.Step.Title)}
            <b style="background: {GetColor(result.Verdict)}">{result.Verdict}</b></h2>
            <dl>{string.Concat(faults)}
            <dt>Guarantee</dt><dd>{Escape(result.Step.Guarantee)}</dd>
            <dt>Observed</dt>{string.Concat(observations)}</dl>
            </section>

            """;
    }
}
