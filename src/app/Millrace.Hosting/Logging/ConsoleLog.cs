using Microsoft.Extensions.Logging.Console;

namespace Millrace.Hosting.Logging;

/// <summary>Configures logging to stderr, which keeps stdout free for output that scripts parse.</summary>
internal static class ConsoleLog
{
    private const string UtcMicroseconds = "yyyy-MM-dd'T'HH:mm:ss.ffffff'Z'";

    /// <summary>Replaces all logging providers with the console logger.</summary>
    public static void Use(ILoggingBuilder logging, bool asJson, LogLevel least)
    {
        logging.ClearProviders();
        logging.Services.AddSingleton<LoggerFactory>().AddSingleton<ILoggerFactory, StableCategoryLoggerFactory>();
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
    }
}
