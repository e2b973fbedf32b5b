using System.Diagnostics;
using System.Globalization;
using System.Security.Cryptography;

namespace Millrace.Engines.Postgres;

/// <summary>
/// Runs PgBouncer in transaction pooling mode in front of a server. The process is killed when this object is disposed
/// or the current process exits.
/// </summary>
public sealed class PostgresPooler : IAsyncDisposable
{
    private static readonly TimeSpan StartLimit = TimeSpan.FromSeconds(20);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(25);

    private readonly EngineThread _thread = new();
    private readonly PostgresPlan _plan;
    private readonly int _port;
    private Process? _process;

    private PostgresPooler(PostgresPlan plan, int port) => (_plan, _port) = (plan, port);

    /// <summary>Returns the connection string for a database, through the pooler.</summary>
    public string ConnectionString(string database) => string.Create(
        CultureInfo.InvariantCulture,
        $"Host={_plan.Host.Address};Port={_port};Username={PostgresPlan.User};Password={_plan.Password};")
        + $"Database={database}";

    /// <summary>Kills the process if it is running.</summary>
    public async ValueTask DisposeAsync()
    {
        if (_process is { HasExited: false })
        {
            Signals.Send(_process, Signals.Kill);
            await _process.WaitForExitAsync();
        }
        _process?.Dispose();
        _thread.Dispose();
    }

    internal static async Task<PostgresPooler> StartAsync(PostgresPlan plan, CancellationToken cancellationToken)
    {
        var port = FreePort.Take(new Random(RandomNumberGenerator.GetInt32(int.MaxValue)));
        var pooler = new PostgresPooler(plan, port);
        try
        {
            await pooler.StartAsync(cancellationToken);
            return pooler;
        }
        catch
        {
            await pooler.DisposeAsync();
            throw;
        }
    }

    private async Task StartAsync(CancellationToken cancellationToken)
    {
        var (settings, users, log) = (GetPath("pooler.ini"), GetPath("pooler.users"), GetPath("pooler.log"));
        await File.WriteAllTextAsync(users, $"\"{PostgresPlan.User}\" \"{_plan.Password}\"\n", cancellationToken);
        await File.WriteAllTextAsync(settings, Settings(users), cancellationToken);
        _process = await _thread.StartAsync(_plan.Pooler(settings), log);
        var start = TimeProvider.System.GetTimestamp();
        while (!await PostgresProbe.IsReadyAsync(_plan.Host.Address, _port, cancellationToken))
        {
            if (_process.HasExited || TimeProvider.System.GetElapsedTime(start) > StartLimit)
            {
                throw new TimeoutException(
                    $"PgBouncer did not start. {await File.ReadAllTextAsync(log, cancellationToken)}");
            }
            await Task.Delay(PollInterval, TimeProvider.System, cancellationToken);
        }
    }

    private string GetPath(string name) => Path.Combine(_plan.Folder, name);

    // Each test has its own database. Without a short idle timeout, the connections would pile up for minutes.
    private string Settings(string users) => string.Create(
        CultureInfo.InvariantCulture,
        $"""
         [databases]
         * = host={_plan.Host.Address} port={_plan.Port}
         [pgbouncer]
         listen_addr = {_plan.Host.Address}
         listen_port = {_port}
         unix_socket_dir =
         auth_type = scram-sha-256
         auth_file = {users}
         pool_mode = transaction
         server_idle_timeout = 1
         max_client_conn = 2000

         """);
}
