using System.Globalization;

namespace Millrace.Engines.Postgres;

/// <summary>
/// Runs PgBouncer in transaction pooling mode in front of a server. The process is killed when this object is disposed
/// or the current process exits.
/// </summary>
public sealed class PostgresPooler : IAsyncDisposable
{
    private readonly PostgresPlan _plan;
    private readonly int _port = FreePort.Take();
    private readonly ServerProcess _process;

    private PostgresPooler(PostgresPlan plan)
    {
        _plan = plan;
        File.WriteAllText(GetPath("pooler.users"), $"\"{PostgresPlan.User}\" \"{plan.Password}\"\n");
        File.WriteAllText(GetPath("pooler.ini"), Settings(GetPath("pooler.users")));
        _process = new("PgBouncer", plan.Pooler(GetPath("pooler.ini")), GetPath("pooler.log"))
        {
            IsReadyAsync = token => PostgresProbe.IsReadyAsync(plan.Host.Address, _port, token),
            StartTimeout = TimeSpan.FromSeconds(20),
        };
    }

    /// <summary>Returns the connection string for a database, through the pooler.</summary>
    public string ConnectionString(string database) => string.Create(
        CultureInfo.InvariantCulture,
        $"Host={_plan.Host.Address};Port={_port};Username={PostgresPlan.User};Password={_plan.Password};")
        + $"Database={database}";

    /// <summary>Kills the process if it is running.</summary>
    public ValueTask DisposeAsync() => _process.DisposeAsync();

    internal static async Task<PostgresPooler> StartAsync(PostgresPlan plan, CancellationToken cancellationToken)
    {
        var pooler = new PostgresPooler(plan);
        await pooler._process.StartAsync(cancellationToken);
        return pooler;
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
