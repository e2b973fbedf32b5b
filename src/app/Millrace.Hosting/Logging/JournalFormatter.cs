using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Logging.Console;

namespace Millrace.Hosting.Logging;

/// <summary>
/// Starts each line of another formatter with its syslog priority. The systemd journal removes the prefix and stores
/// the priority, by which <c>journalctl -p</c> filters.
/// </summary>
internal sealed class JournalFormatter(ConsoleFormatter inner) : ConsoleFormatter(inner.Name)
{
    /// <summary>Wraps the registered formatters. .NET's own formatter for systemd cannot write JSON.</summary>
    public static void WrapAll(IServiceCollection services)
    {
        foreach (var service in services.Where(each => each.ServiceType == typeof(ConsoleFormatter)).ToList())
        {
            if (service.ImplementationType is not { } type) continue;
            services.Remove(service);
            services.AddSingleton<ConsoleFormatter>(
                provider => new JournalFormatter((ConsoleFormatter)ActivatorUtilities.CreateInstance(provider, type)));
        }
    }

    public static string GetPrefix(LogLevel level) => level switch
    {
        LogLevel.Critical => "<2>",
        LogLevel.Error => "<3>",
        LogLevel.Warning => "<4>",
        LogLevel.Information => "<6>",
        _ => "<7>",
    };

    public override void Write<TState>(
        in LogEntry<TState> logEntry, IExternalScopeProvider? scopeProvider, TextWriter textWriter)
    {
        textWriter.Write(GetPrefix(logEntry.LogLevel));
        inner.Write(logEntry, scopeProvider, textWriter);
    }
}
