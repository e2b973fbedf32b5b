using System.Globalization;

namespace Millrace.Engines.Postgres;

/// <summary>Locates the programs of the distribution's PostgreSQL packages.</summary>
internal static class PostgresPackage
{
    private const string Library = "/usr/lib/postgresql";
    private const string PoolerProgram = "/usr/sbin/pgbouncer";
    private const string Install = "Run as root: apt-get update && apt-get install -y --no-install-recommends ";

    /// <summary>Returns the path of a program, such as initdb, in the newest installed version.</summary>
    /// <exception cref="FileNotFoundException">The package is missing. The message has the install command.</exception>
    public static string Program(string name)
    {
        var versions = Directory.Exists(Library) ? Directory.EnumerateDirectories(Library) : [];
        var found = versions.OrderByDescending(ParseVersion)
            .Select(version => Path.Combine(version, "bin", name)).FirstOrDefault(File.Exists);
        return found ?? throw new FileNotFoundException($"PostgreSQL is not installed. {Install}postgresql", name);
    }

    /// <summary>Returns the path of PgBouncer.</summary>
    /// <inheritdoc cref="Program"/>
    public static string Pooler() => File.Exists(PoolerProgram)
        ? PoolerProgram
        : throw new FileNotFoundException($"PgBouncer is not installed. {Install}pgbouncer", PoolerProgram);

    private static int ParseVersion(string folder) => int.TryParse(
        Path.GetFileName(folder), NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number : 0;
}
