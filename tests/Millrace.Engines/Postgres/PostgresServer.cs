using System.Diagnostics;
using System.Globalization;
using System.Security.Cryptography;

namespace Millrace.Engines.Postgres;

/// <summary>
/// Runs a private PostgreSQL server in its own directory under a non-root account, and supports fault injection. The
/// server is killed when this object is disposed or the current process exits.
/// </summary>
public sealed class PostgresServer : IAsyncDisposable
{
    private readonly PostgresPlan _plan;
    private readonly ServerProcess _process;

    private PostgresServer(PostgresPlan plan)
    {
        _plan = plan;
        _process = new("PostgreSQL", plan.Server(), plan.Log)
        {
            IsReadyAsync = token => PostgresProbe.IsReadyAsync(plan.Host.Address, plan.Port, token),
            StartTimeout = TimeSpan.FromMinutes(2),

            // After a kill, the server does not start until all of its old child processes have exited.
            StartsMax = 100,
        };
    }

    /// <summary>The ID of the current or most recent server process.</summary>
    public int ProcessId => _process.ProcessId;

    /// <summary>The port that the server listens on.</summary>
    public int Port => _plan.Port;

    /// <summary>Initializes and starts a server, which takes about 3 seconds.</summary>
    /// <param name="folder">
    /// The server's directory. Created if missing. The postgres account must be able to reach it.
    /// </param>
    /// <param name="cancellationToken">Cancels the wait and kills the server.</param>
    /// <exception cref="FileNotFoundException">The package is missing. The message has the install command.</exception>
    /// <exception cref="TimeoutException">
    /// Startup took over two minutes. The message has the end of the log.
    /// </exception>
    public static Task<PostgresServer> StartAsync(string folder, CancellationToken cancellationToken) =>
        StartAsync(folder, EngineHost.Loopback, cancellationToken);

    /// <summary>Initializes and starts a server on the given host.</summary>
    public static async Task<PostgresServer> StartAsync(
        string folder, EngineHost host, CancellationToken cancellationToken)
    {
        var password = RandomNumberGenerator.GetHexString(24, lowercase: true);
        var server = new PostgresServer(new PostgresPlan(Path.GetFullPath(folder), host, FreePort.Take(), password));
        await server.PrepareAsync(cancellationToken);
        await server.StartAsync(cancellationToken);
        return server;
    }

    /// <summary>Returns the connection string for a database. The database <c>postgres</c> always exists.</summary>
    public string ConnectionString(string database) =>
        $"Host={_plan.Host.Address};Port={_plan.Port};Username={PostgresPlan.User};Password={_plan.Password};"
        + $"Database={database}";

    /// <summary>
    /// Starts PgBouncer in transaction pooling mode in front of the server, which takes half a second.
    /// </summary>
    public Task<PostgresPooler> StartPoolerAsync(CancellationToken cancellationToken) =>
        PostgresPooler.StartAsync(_plan, cancellationToken);

    /// <summary>Backs up a database with <c>pg_dump</c> while the server is running.</summary>
    /// <param name="path">The backup file, in pg_dump's custom format.</param>
    /// <param name="cancellationToken">Cancels the wait. The file is then unusable.</param>
    /// <exception cref="InvalidOperationException">The program failed. The message has its output.</exception>
    public Task BackUpAsync(string database, string path, CancellationToken cancellationToken) => RunAsync(
        Client("pg_dump", "--format", "custom", "--file", path, "--dbname", database), cancellationToken);

    /// <summary>Restores a backup made by <see cref="BackUpAsync"/>, replacing the current data.</summary>
    /// <inheritdoc cref="BackUpAsync"/>
    public Task RestoreAsync(string database, string path, CancellationToken cancellationToken) => RunAsync(
        Client(
            "pg_restore", "--clean", "--if-exists", "--single-transaction", "--dbname", database, path),
        cancellationToken);

    /// <summary>Runs a <c>psql</c> script in one transaction in the database <c>postgres</c>.</summary>
    /// <returns>The resulting rows, one per line, with <c>|</c> between the columns.</returns>
    /// <exception cref="InvalidOperationException">The script failed. The message has the output.</exception>
    public async Task<string> QueryAsync(string script, CancellationToken cancellationToken)
    {
        var path = Path.Combine(_plan.Folder, "script.sql");
        await File.WriteAllTextAsync(path, script, cancellationToken);
        var psql = Client(
            "psql", "--no-psqlrc", "--quiet", "--no-align", "--tuples-only", "--single-transaction",
            "--set", "ON_ERROR_STOP=1", "--dbname", "postgres", "--file", path);
        return await RunAsync(psql, cancellationToken);
    }

    /// <inheritdoc cref="ServerProcess.StartAsync"/>
    public Task StartAsync(CancellationToken cancellationToken) => _process.StartAsync(cancellationToken);

    /// <summary>
    /// Sends SIGKILL to the server, waits for it to exit, and then kills its child processes. The children would
    /// otherwise keep working until they notice that the server is gone.
    /// </summary>
    public async Task KillAsync()
    {
        // Stop the server first, so that it cannot start more child processes.
        _process.Pause();
        var children = ProcessTree.Children(ProcessId);
        await _process.KillAsync();
        foreach (var child in children) Signals.TrySend(child, Signals.Kill);
    }

    /// <summary>Restarts the server as a read-only standby. <c>SELECT pg_promote()</c> reverses this.</summary>
    public async Task DemoteAsync(CancellationToken cancellationToken)
    {
        await QueryAsync("CHECKPOINT", cancellationToken);
        await KillAsync();
        await File.WriteAllTextAsync(Path.Combine(_plan.Store, "standby.signal"), "", cancellationToken);
        await StartAsync(cancellationToken);
    }

    /// <summary>Restarts the server if it is not running.</summary>
    public async Task RecoverAsync(CancellationToken cancellationToken)
    {
        if (!_process.IsRunning) await StartAsync(cancellationToken);
    }

    /// <summary>Kills the server if it is running.</summary>
    public async ValueTask DisposeAsync()
    {
        if (_process.IsRunning) await KillAsync();
        await _process.DisposeAsync();
    }

    private ProcessStartInfo Client(string program, params string[] arguments)
    {
        var start = new ProcessStartInfo(PostgresPackage.Program(program), arguments);
        start.Environment["PGHOST"] = _plan.Host.Address;
        start.Environment["PGPORT"] = _plan.Port.ToString(CultureInfo.InvariantCulture);
        start.Environment["PGUSER"] = PostgresPlan.User;
        start.Environment["PGPASSWORD"] = _plan.Password;
        return start;
    }

    private async Task PrepareAsync(CancellationToken cancellationToken)
    {
        Directory.CreateDirectory(_plan.Folder);
        await File.WriteAllTextAsync(_plan.PasswordFile, _plan.Password, cancellationToken);
        if (PostgresPlan.IsRoot) await RunAsync(PostgresPlan.OwnFolder(_plan.Folder), cancellationToken);
        await RunAsync(_plan.Prepare(), cancellationToken);
        await File.AppendAllTextAsync(
            _plan.AccessFile, "host all all samenet scram-sha-256\n", cancellationToken);
    }

    private static async Task<string> RunAsync(ProcessStartInfo start, CancellationToken cancellationToken) =>
        (await ChildProcess.RunAsync(start, Timeout.InfiniteTimeSpan).WaitAsync(cancellationToken))
        .EnsureSuccess(start.FileName);
}
