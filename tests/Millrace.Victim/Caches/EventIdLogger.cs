using Microsoft.Extensions.Logging;

namespace Millrace.Victim.Caches;

/// <summary>A logger that writes "logged" and the event ID of each entry to standard output.</summary>
internal sealed class EventIdLogger : ILoggerProvider, ILogger
{
    public ILogger CreateLogger(string categoryName) => this;

    public IDisposable? BeginScope<TState>(TState state) where TState : notnull => null;

    public bool IsEnabled(LogLevel logLevel) => true;

    public void Log<TState>(
        LogLevel logLevel, EventId eventId, TState state, Exception? exception,
        Func<TState, Exception?, string> formatter) => Console.Out.WriteLine($"logged {eventId.Id}");

    public void Dispose()
    {
    }
}
