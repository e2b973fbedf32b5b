using System.Globalization;
using Millrace.Drills.Checkers;
using Millrace.Drills.Faults;
using Millrace.Engines;
using static System.FormattableString;

namespace Millrace.Drills.Demo;

/// <summary>
/// Prints the demo's progress. A terminal gets a live panel below the text, and a pipe gets a line of measurements
/// every five seconds. Thread-safe.
/// </summary>
internal sealed class LiveView : IDisposable
{
    private const string Bars = "▁▂▃▄▅▆▇█";
    private const int PlainEvery = 5;
    private const int FigureWidth = 26;
    private const int Bold = 1, Dim = 2, Red = 31, Green = 32, Yellow = 33, Cyan = 36;

    private readonly Lock _lock = new();
    private readonly TextWriter _output;
    private readonly bool _isTerminal;
    private readonly TimeProvider _time;
    private readonly long _start;
    private readonly ITimer _timer;
    private DemoLoad? _load;
    private string _step = "";
    private int _ticks;
    private bool _isClosed;

    public LiveView(TextWriter output, bool isTerminal, TimeProvider time)
    {
        (_output, _isTerminal, _time, _start) = (output, isTerminal, time, time.GetTimestamp());
        _timer = time.CreateTimer(_ => Refresh(), null, TimeSpan.FromSeconds(1), TimeSpan.FromSeconds(1));
    }

    public TimeSpan Elapsed => _time.GetElapsedTime(_start);

    private string Clock => Elapsed.ToString(@"m\:ss", CultureInfo.InvariantCulture);

    private static int Width => Console.WindowWidth > 0 ? Math.Clamp(Console.WindowWidth, 40, 120) : 80;

    public void Watch(DemoLoad load) => _load = load;

    public void Begin(int number, int count, DemoStep step)
    {
        _step = $"step {number} of {count}";
        Write(["", Paint($"{number}. {step.Title}", Bold)]);
    }

    public void Say(string text) => Write(Wrap(Clock, text, Dim));

    public void Note(string label, string text) => Write(Wrap(label, text, Cyan));

    public void End(StepResult result)
    {
        var observations = result.Observations.SelectMany(check => check.Examples.Take(3).Select(text => $"  {text}")
            .Prepend(check.State is CheckState.Holds ? check.Text : $"{StepResult.Name(check.State)}: {check.Text}"));
        Write([
            .. Wrap("guarantee", result.Step.Guarantee, Cyan),
            .. observations.SelectMany((text, index) => Wrap(index == 0 ? "observed" : "", text, Cyan)),
            .. Wrap("verdict", Paint(Paint(result.Verdict, GetColor(result.State)), Bold), Cyan),
        ]);
    }

    /// <summary>Erases the panel, and ignores all further output.</summary>
    public void Dispose()
    {
        _timer.Dispose();
        lock (_lock)
        {
            if (_isTerminal && !_isClosed) _output.Write("\r\e[J");
            _isClosed = true;
        }
    }

    private void Refresh()
    {
        if (_isTerminal) Write([]);
        else if (++_ticks % PlainEvery == 0 && _load is { IsStopped: false } && GetFigures() is [_, ..] figures)
            Say(string.Join(", ", figures.Select(figure => $"{figure.Name} {figure.Text}")));
    }

    // The cursor rests on the panel's first line, so the next write replaces the panel. Panel lines do not wrap.
    private void Write(IEnumerable<string> lines)
    {
        lock (_lock)
        {
            if (_isClosed) return;
            var text = string.Concat(lines.Select(line => line + "\n"));
            if (_isTerminal)
            {
                var panel = GetPanel();
                text = $"\r\e[J{text}\e[?7l{string.Join('\n', panel)}\e[?7h\e[{panel.Count - 1}A\r";
            }
            _output.Write(text);
        }
    }

    private List<string> GetPanel()
    {
        List<string> panel = ["", Paint($"── {Clock} ── {_step} ".PadRight(Width - 1, '─'), Dim)];
        if (_load is not { } load) return panel;
        return
        [
            .. panel,
            Row("global", Roles("manage", "bill")),
            Row("regional", Roles("edge")),
            Row("", [.. load.Brokers, .. Roles("webhooks")]),
            Row("", Roles("worker")),
            .. GetFigures().Select(figure => $" {figure.Name,-10}{figure.Text,-14} {Paint(Plot(figure.Values), Cyan)}"),
        ];

        IEnumerable<Target> Roles(params string[] kinds) => kinds
            .SelectMany(kind => load.Region.Roles.Where(role => role.Name.StartsWith(kind, StringComparison.Ordinal)))
            .Select(role => load.Context.Region.Role(role.Name));

        string Row(string scope, IEnumerable<Target> targets) =>
            $" {scope,-10}{string.Concat(targets.Select(target => Describe(load, target)))}";
    }

    private string Describe(DemoLoad load, Target target)
    {
        var address = load.Region.Roles.FirstOrDefault(role => role.Name == target.Name)?.Start.Address;
        var member = load.Top.Samples is [.., var last]
            ? last.Members.FirstOrDefault(each => new Uri((string)each!["address"]!) == address)
            : null;
        var (mark, color, detail) = FindRunning(target) switch
        {
            null => ("✗", Red, "down"),
            int id when ProcessTree.IsStopped(id) => ("◐", Yellow, "slow"),
            _ when member?["kernels"] is { } kernels =>
                ("●", Green, $"{kernels} kernels, {member["kernelDeaths"]} crashed"),
            _ when member?["requestsPerSecond"] is { } rate => ("●", Green, Invariant($"{(double)rate:0}/s")),
            _ => ("●", Green, ""),
        };
        var width = target.Name.StartsWith("worker", StringComparison.Ordinal) ? 34 : 17;
        return Paint(mark, color) + $" {target.Name} {detail}".PadRight(width - 1);
    }

    private static int? FindRunning(Target target)
    {
        try
        {
            var id = target.ProcessId();
            return ProcessTree.IsRunning(id) ? id : null;
        }
        catch (InvalidOperationException)
        {
            // A restart is replacing the process.
            return null;
        }
    }

    private List<(string Name, string Text, IEnumerable<double?> Values)> GetFigures()
    {
        if (_load?.GetTimeline().Points is not [.., var now] points) return [];
        return
        [
            Figure("uploads", now.Responses, "per second", point => point.Responses),
            Figure("latency", now.MedianMs, "ms", point => point.MedianMs),
            Figure("queue", now.Waiting, "waiting", point => point.Waiting),
            Figure("errors", points.Sum(point => point.Failed), "in total", point => point.Failed),
        ];

        (string, string, IEnumerable<double?>) Figure(
            string name, double? value, string unit, Func<TimelineSecond, double?> select) =>
            (name, value is null ? "-" : Invariant($"{value:0} {unit}"), points.Select(select));
    }

    private static string Plot(IEnumerable<double?> values)
    {
        var shown = values.TakeLast(Width - FigureWidth - 1).ToList();
        var top = Math.Max(1, shown.Max() ?? 0);
        return string.Concat(shown.Select(
            value => value is { } known ? Bars[(int)Math.Round(known / top * (Bars.Length - 1))] : ' '));
    }

    // Wraps the text at spaces, in a column to the right of the label.
    private IEnumerable<string> Wrap(string label, string text, int labelColor)
    {
        const int indent = 13;
        var prefix = Paint($"  {label}".PadRight(indent), labelColor);
        var room = _isTerminal ? Width - indent - 1 : int.MaxValue;
        while (text.Length > room && text.LastIndexOf(' ', room) is > 0 and var cut)
        {
            yield return prefix + text[..cut];
            (prefix, text) = (new string(' ', indent), text[(cut + 1)..]);
        }
        yield return prefix + text;
    }

    private static int GetColor(CheckState state) => state switch
    {
        CheckState.Holds => Green,
        CheckState.Broken => Red,
        _ => Yellow,
    };

    private string Paint(string text, int style) =>
        _isTerminal && string.IsNullOrEmpty(Environment.GetEnvironmentVariable("NO_COLOR"))
            ? $"\e[{style}m{text}\e[0m"
            : text;
}
