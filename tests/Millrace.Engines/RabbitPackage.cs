namespace Millrace.Engines;

/// <summary>Locates the programs of the distribution's RabbitMQ package.</summary>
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
        const string library = "/usr/lib/rabbitmq/lib";
        var found = Directory.Exists(library)
            ? Directory.EnumerateDirectories(library, "rabbitmq_server-*").Order(StringComparer.Ordinal).LastOrDefault()
            : null;
        var path = Path.Combine(found ?? library, "sbin", name);
        return File.Exists(path) ? path : throw new FileNotFoundException($"RabbitMQ is missing. {Install}", path);
    }
}
