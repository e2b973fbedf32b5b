using System.Globalization;
using Microsoft.Extensions.Logging;

namespace Millrace.Simulation.VirtualTime;

/// <summary>A log of simulation events. It is recorded only when a seed is run for inspection.</summary>
internal sealed class SimTrace
{
    private const int LinesMax = 20_000;
    private readonly Queue<string> _lines = new();

    /// <summary>Returns at most the given number of the most recent lines, oldest first.</summary>
    public string GetTail(int linesMax) => string.Join('\n', _lines.TakeLast(linesMax));

    /// <summary>Appends a line.</summary>
    public void Write(TimeSpan now, string who, string what)
    {
        if (_lines.Count >= LinesMax) _lines.Dequeue();
        _lines.Enqueue(string.Create(CultureInfo.InvariantCulture, $"{now.TotalSeconds,10:0.0000} {who,-8} {what}"));
    }
}

/// <summary>A logger that writes to the trace.</summary>
internal sealed class SimLog<T>(SimProcess process) : ILogger<T>
{
    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => null;

    public bool IsEnabled(LogLevel logLevel) => process.Line.Trace is not null;

    public void Log<TState>(
        LogLevel logLevel, EventId eventId, TState state, Exception? exception,
        Func<TState, Exception?, string> formatter) =>
        process.Log($"log {formatter(state, exception)} {exception?.GetType().Name} {exception?.Message}");
}

/// <summary>Creates loggers that write to the trace.</summary>
internal sealed class SimLogs(SimProcess process) : ILoggerFactory
{
    public ILogger CreateLogger(string categoryName) => new SimLog<SimLogs>(process);

    public void AddProvider(ILoggerProvider provider) => throw new NotSupportedException("Logs go to the trace only.");

    public void Dispose()
    {
        // There is nothing to release.
    }
}
