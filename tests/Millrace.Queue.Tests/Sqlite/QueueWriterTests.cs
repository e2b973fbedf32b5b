using System.Globalization;
using Microsoft.Data.Sqlite;
using Millrace.Queue.Sqlite;
using Millrace.Sqlite;
using Millrace.Testing;

namespace Millrace.Queue.Tests.Sqlite;

/// <summary>Tests which commits the writer flushes to disk.</summary>
public sealed class QueueWriterTests : IDisposable
{
    // Values of PRAGMA synchronous: FULL flushes on every commit, and NORMAL does not.
    private const long Full = 2;
    private const long Normal = 1;

    private readonly string _folder = Directory.CreateTempSubdirectory("millrace-commit-").FullName;
    private readonly SqliteConnection _connection;

    public QueueWriterTests()
    {
        _connection = QueueDirectory.Connect(Path.Combine(_folder, "commit.db"));
        _connection.Execute("PRAGMA journal_mode = WAL");
        _connection.Execute("CREATE TABLE noted (number INTEGER)");
    }

    public void Dispose()
    {
        _connection.Dispose();
        Directory.Delete(_folder, recursive: true);
    }

    [Fact]
    public async Task Execute_SeparateChanges_FlushesOnlyDurableOnes()
    {
        await using var writer = new QueueWriter(_connection);
        bool[] works = [false, true, false, true, true];
        foreach (var isSynced in works)
        {
            var level = await writer.ExecuteAsync(CreateChange(isSynced), CancellationToken.None).Within();
            Assert.Equal(isSynced ? Full : Normal, level);
        }
    }

    [Fact]
    public async Task Execute_MixedChangesInOneTransaction_Flushes()
    {
        await using var writer = new QueueWriter(_connection);
        using var hold = new ManualResetEventSlim();
        var begun = new TaskCompletionSource<bool>(TaskCreationOptions.RunContinuationsAsynchronously);
        var first = writer.ExecuteAsync(CreateBlockingChange(begun, hold), CancellationToken.None);
        await begun.Task.Within();
        bool[] works = [false, true, false];
        var together = works
            .Select(isSynced => writer.ExecuteAsync(CreateChange(isSynced), CancellationToken.None)).ToList();
        hold.Set();

        Assert.Equal(Normal, await first.Within());
        Assert.All(await Task.WhenAll(together).Within(), level => Assert.Equal(Full, level));
    }

    private Change<long> CreateChange(bool isSynced) => new(ReadSynchronousLevel) { IsSynced = isSynced };

    private Change<long> CreateBlockingChange(TaskCompletionSource<bool> begun, ManualResetEventSlim hold) => new(
        () =>
        {
            begun.TrySetResult(true);
            Assert.True(hold.Wait(Wait.DefaultTimeout));
            return ReadSynchronousLevel();
        })
    {
        IsSynced = false,
    };

    // Reads the setting inside the transaction, where it can no longer change.
    private long ReadSynchronousLevel()
    {
        _connection.Execute("INSERT INTO noted VALUES (1)");
        using var command = _connection.CreateCommand();
        command.CommandText = "PRAGMA synchronous";
        return Convert.ToInt64(command.ExecuteScalar(), CultureInfo.InvariantCulture);
    }
}
