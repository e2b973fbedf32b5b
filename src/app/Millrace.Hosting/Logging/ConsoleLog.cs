using Microsoft.Extensions.Logging.Console;
using Millrace.Hosting.Secrets;

namespace Millrace.Hosting.Logging;

/// <summary>Configures logging to stderr, which keeps stdout free for output that scripts parse.</summary>
internal static class ConsoleLog
{
    private const string UtcMicroseconds = "yyyy-MM-dd'T'HH:mm:ss.ffffff'Z'";

    private static readonly bool IsJournal = OutputLog.IsStderrJournal();

    /// <summary>Replaces all logging providers with the console logger.</summary>
    public static void Use(ILoggingBuilder logging, bool asJson, LogLevel least)
    {
        logging.ClearProviders();
        logging.SetMinimumLevel(least);
        logging.AddFilter("Microsoft.AspNetCore", LogLevel.Warning);
        logging.AddFilter("Microsoft.Hosting", LogLevel.Warning);
        logging.AddFilter("Microsoft.EntityFrameworkCore", LogLevel.Warning);

        // Startup failures are printed later, one line each. Suppress the host's duplicate report with its stack trace.
        logging.AddFilter("Microsoft.Extensions.Hosting", LogLevel.Critical);
        if (asJson)
            logging.AddJsonConsole(json => (json.UseUtcTimestamp, json.TimestampFormat) = (true, UtcMicroseconds));
        else logging.AddSimpleConsole(text => (text.SingleLine, text.TimestampFormat) = (true, "HH:mm:ss.fff "));
        logging.Services.Configure<ConsoleLoggerOptions>(
            console => console.LogToStandardErrorThreshold = LogLevel.Trace);
        if (IsJournal) JournalFormatter.WrapAll(logging.Services);
    }

    /// <summary>Prints a message for which there is no logger yet.</summary>
    public static void Print(LogLevel level, string message)
    {
        var prefix = IsJournal ? JournalFormatter.GetPrefix(level) : "";
        Console.Error.WriteLine($"{prefix}millrace: {message}");
    }
}
