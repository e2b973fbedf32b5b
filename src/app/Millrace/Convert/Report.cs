using Millrace.Imaging.Conversions;
using Spectre.Console;

namespace Millrace.Convert;

/// <summary>Reports progress and a final summary on stderr. Stdout is reserved for image data.</summary>
/// <param name="total">The number of images.</param>
/// <param name="done">The verb that describes successful images in the summary.</param>
internal sealed class Report(TimeProvider time, int total, string done = "converted")
{
    private const double Kilo = 1024;
    private const int NamesMax = 10;
    private readonly long _start = time.GetTimestamp();
    private readonly Lock _lock = new();
    private readonly List<(string Path, string Reason)> _failures = [];
    private readonly List<string> _damaged = [];
    private readonly List<(string Path, string Message)> _warnings = [];
    private int _done;
    private int _unchanged;
    private long _bytesIn;
    private long _bytesOut;
    private Action? _advance;

    public int Failed => _failures.Count;

    /// <summary>Whether files are only transferred, so that the summary has one size and is never omitted.</summary>
    public bool IsTransfer { get; init; }

    /// <summary>The number of files that were skipped before the run. The summary counts them as failed.</summary>
    public int Skipped { get; init; }

    /// <summary>Formats the first few of some names for a message.</summary>
    public static string ListNames(IReadOnlyList<string> names) =>
        string.Join(", ", names.Take(NamesMax).Select(name => $"'{name}'"))
        + (names.Count > NamesMax ? $" and {names.Count - NamesMax} more" : "");

    /// <summary>Formats a number with a noun that has a regular plural.</summary>
    public static string Count(long number, string noun) => number == 1 ? $"1 {noun}" : $"{number} {noun}s";

    /// <summary>Runs the work. Shows a progress bar if stderr is a terminal and there is more than one image.</summary>
    public Task ShowAsync(Func<Task> work) => total <= 1 || Console.IsErrorRedirected ? work() : ShowBarAsync(work);

    private async Task ShowBarAsync(Func<Task> work)
    {
        var console = AnsiConsole.Create(new AnsiConsoleSettings { Out = new AnsiConsoleOutput(Console.Error) });
        await console.Progress()
            .Columns(
                new SpinnerColumn(), new ProgressBarColumn(), new TaskDescriptionColumn(), new RemainingTimeColumn())
            .StartAsync(async progress =>
            {
                var bar = progress.AddTask($"0 of {total} images", maxValue: total);
                _advance = () =>
                {
                    bar.Increment(1);
                    bar.Description = $"{bar.Value:0} of {total} images";
                };
                await work();
            });
    }

    /// <summary>Counts the bytes of an input that can have several results.</summary>
    public void AddInput(long bytes)
    {
        lock (_lock) _bytesIn += bytes;
    }

    public void AddSuccess(long bytesIn, long bytesOut)
    {
        lock (_lock)
        {
            _done++;
            _bytesIn += bytesIn;
            _bytesOut += bytesOut;
            _advance?.Invoke();
        }
    }

    /// <summary>Counts a file that did not need to be transferred.</summary>
    public void AddUnchanged()
    {
        lock (_lock)
        {
            _unchanged++;
            _advance?.Invoke();
        }
    }

    /// <summary>Records an image that was converted despite missing or corrupt pixel data.</summary>
    public void AddDamaged(string path)
    {
        lock (_lock) _damaged.Add(path);
    }

    /// <summary>Records the features of an image that are missing from its result.</summary>
    public void AddWarnings(string path, ImageWarnings warnings)
    {
        lock (_lock) _warnings.AddRange(warnings.Describe().Select(message => (path, message)));
    }

    public void AddFailure(string path, string reason)
    {
        lock (_lock)
        {
            _failures.Add((path, reason));
            _advance?.Invoke();
        }
    }

    /// <summary>Prints each failure and warning, followed by a summary line.</summary>
    public void Print()
    {
        foreach (var (path, reason) in _failures.Distinct().OrderBy(failure => failure.Path, StringComparer.Ordinal))
        {
            Console.Error.WriteLine($"{path}: {reason}");
        }
        foreach (var path in _damaged.Distinct().Order(StringComparer.Ordinal))
        {
            Console.Error.WriteLine($"{path}: The image is damaged. The readable part was converted.");
        }
        foreach (var (path, message) in _warnings.Distinct().OrderBy(warning => warning.Path, StringComparer.Ordinal))
        {
            Console.Error.WriteLine($"{path}: warning: {message}");
        }
        if (IsTransfer || total != 1) Console.Error.WriteLine(Summarize(time.GetElapsedTime(_start).TotalSeconds));
    }

    private string Summarize(double seconds)
    {
        var failed = Failed + Skipped;
        var size = _bytesIn == 0 ? "" : FormattableString.Invariant($" ({_bytesIn / 1e6:0.0} MB)");
        return IsTransfer
            ? FormattableString.Invariant(
                $"{_done} {done}{size}, {_unchanged} unchanged, {failed} failed, {seconds:0.0} s")
            : FormattableString.Invariant(
                $"{_done} {done}, {failed} failed, {_bytesIn / Kilo:0} KB in, {_bytesOut / Kilo:0} KB out, ")
                + FormattableString.Invariant($"{seconds:0.0} s, {_done / seconds:0.0} images/s");
    }
}
