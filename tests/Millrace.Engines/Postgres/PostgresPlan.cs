using System.Diagnostics;
using System.Globalization;

namespace Millrace.Engines.Postgres;

/// <summary>The file paths and command lines of one PostgreSQL server.</summary>
/// <param name="Folder">The directory that contains all of the server's files.</param>
/// <param name="Password">The password of the only database user.</param>
internal sealed record PostgresPlan(string Folder, EngineHost Host, int Port, string Password)
{
    public const string User = "millrace";

    // PostgreSQL does not run as root. The package creates this account.
    private const string Account = "postgres";

    private static readonly string[] ParentDeathOptions = ["--pdeathsig", "KILL"];

    public string Store => Path.Combine(Folder, "store");

    public string Log => Path.Combine(Folder, "postgres.log");

    /// <summary>
    /// The client authentication file. The version that initdb creates allows only local connections.
    /// </summary>
    public string AccessFile => Path.Combine(Store, "pg_hba.conf");

    public string PasswordFile => Path.Combine(Folder, "password");

    /// <summary>Returns the command that makes the postgres account own a directory. Requires root.</summary>
    public static ProcessStartInfo OwnFolder(string folder) => new("chown", ["-R", $"{Account}:", folder]);

    /// <summary>
    /// Returns the initdb command. The command has no parent-death signal, because on a busy machine the starting
    /// thread can exit first.
    /// </summary>
    public ProcessStartInfo Prepare() => AsAccount(PostgresPackage.Program("initdb"),
    [
        "--pgdata", Store, "--username", User, "--pwfile", PasswordFile, "--auth", "scram-sha-256",
        "--encoding", "UTF8", "--locale", "C.UTF-8", "--no-instructions",
    ], []);

    /// <summary>
    /// Returns the command that runs the server in the foreground with production durability settings. Crash recovery
    /// uses syncfs, because syncing each file takes a minute after hundreds of tests have created databases.
    /// </summary>
    public ProcessStartInfo Server() => AsAccount(PostgresPackage.Program("postgres"),
    [
        "-D", Store, "-h", Host.Address, "-p", Port.ToString(CultureInfo.InvariantCulture), "-k", Store,
        "-c", "max_connections=400", "-c", "log_min_messages=warning", "-c", "shared_buffers=64MB",
        "-c", "recovery_init_sync_method=syncfs",
    ], ParentDeathOptions);

    /// <summary>
    /// Returns the command that runs PgBouncer in the foreground, under the same account as the server.
    /// </summary>
    /// <param name="settings">The path of the PgBouncer configuration file.</param>
    public ProcessStartInfo Pooler(string settings) => AsAccount(
        PostgresPackage.Pooler(), ["--quiet", settings], ParentDeathOptions);

    private ProcessStartInfo AsAccount(string program, IEnumerable<string> arguments, IEnumerable<string> options)
    {
        IEnumerable<string> given = IsRoot
            ? ["--reuid", Account, "--regid", Account, "--clear-groups", .. options, "--", program, .. arguments]
            : arguments;
        var start = new ProcessStartInfo(IsRoot ? "setpriv" : program, given) { WorkingDirectory = Folder };
        var path = start.Environment["PATH"];
        start.Environment.Clear();
        start.Environment["PATH"] = path;
        start.Environment["HOME"] = Folder;
        start.Environment["LC_ALL"] = "C.UTF-8";
        return Host.Enter(start);
    }

    internal static bool IsRoot => Environment.UserName == "root";
}
