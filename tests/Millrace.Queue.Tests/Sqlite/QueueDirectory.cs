using System.Diagnostics.Metrics;
using Microsoft.Data.Sqlite;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging.Abstractions;
using Millrace.Core.Poison;
using Millrace.Queue.Sqlite;

namespace Millrace.Queue.Tests.Sqlite;

/// <summary>
/// A temporary directory for one test's embedded queue and ledger. Disposing closes both and deletes the directory.
/// </summary>
internal sealed class QueueDirectory : IAsyncDisposable
{
    private readonly ServiceProvider _services = new ServiceCollection().AddMetrics().BuildServiceProvider();
    private readonly List<IAsyncDisposable> _open = [];

    public QueueDirectory()
    {
        Options = new SqliteQueueOptions
        {
            Folder = Directory.CreateTempSubdirectory("millrace-queue-").FullName,
            RetryDelay = TimeSpan.FromMilliseconds(50),
        };
    }

    public SqliteQueueOptions Options { get; set; }

    public TimeProvider Time { get; set; } = TimeProvider.System;

    public IMeterFactory Meters => _services.GetRequiredService<IMeterFactory>();

    public string QueueFile => Path.Combine(Options.Folder, "queue.db");

    public string PoisonFile => Path.Combine(Options.Folder, "poison.db");

    public async Task<SqliteTicketQueue> OpenQueueAsync()
    {
        var queue = new SqliteTicketQueue(
            Microsoft.Extensions.Options.Options.Create(Options), new QueueMetrics(Meters), Time,
            NullLoggerFactory.Instance);
        _open.Add(queue);
        await queue.StartAsync(CancellationToken.None);
        return queue;
    }

    public async Task<SqlitePoisonLedger> OpenLedgerAsync()
    {
        var ledger = new SqlitePoisonLedger(
            Microsoft.Extensions.Options.Options.Create(Options), new PoisonRules(), Time,
            NullLogger<SqlitePoisonLedger>.Instance);
        _open.Add(ledger);
        await ledger.StartAsync(CancellationToken.None);
        return ledger;
    }

    /// <summary>Opens a separate connection to a database file, as an operator's tool would.</summary>
    public static SqliteConnection Connect(string path)
    {
        var connection = new SqliteConnection($"Data Source={path};Pooling=False");
        connection.Open();
        return connection;
    }

    public static object? Execute(string path, string sql)
    {
        using var connection = Connect(path);
        using var command = connection.CreateCommand();
#pragma warning disable CA2100 // The SQL statements are test constants.
        command.CommandText = sql;
#pragma warning restore CA2100
        return command.ExecuteScalar();
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var open in _open) await open.DisposeAsync();
        await _services.DisposeAsync();
        Directory.Delete(Options.Folder, recursive: true);
    }
}
