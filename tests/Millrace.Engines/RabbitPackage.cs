namespace Millrace.Engines;

/// <summary>Locates the programs of the distribution's RabbitMQ package, or of another installation.</summary>
internal static class RabbitPackage
{
    private const string Install =
        "Run as root: apt-get update && apt-get install -y --no-install-recommends rabbitmq-server";

    /// <summary>
    /// Returns the path of a program such as rabbitmq-server, bypassing the wrapper that switches users.
    /// </summary>
    /// <exception cref="FileNotFoundException">The package is missing. The message has the install command.</exception>
    public static string Program(string name)
    {
        // ./dev demo region sets the variable if it has installed RabbitMQ itself.
        var home = Environment.GetEnvironmentVariable("MILLRACE_TEST_RABBITMQ") ?? FindPackage();
        var path = Path.Combine(home, "sbin", name);
        return File.Exists(path) ? path : throw new FileNotFoundException($"RabbitMQ is missing. {Install}", path);
    }

    private static string FindPackage()
    {
        const string library = "/usr/lib/rabbitmq/lib";
        var found = Directory.Exists(library)
            ? Directory.EnumerateDirectories(library, "rabbitmq_server-*").Order(StringComparer.Ordinal).LastOrDefault()
            : null;
        return found ?? library;
    }
}
