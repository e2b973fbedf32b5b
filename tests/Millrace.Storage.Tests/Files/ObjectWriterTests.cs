using Microsoft.Data.Sqlite;
using Millrace.Core.Objects;
using Millrace.Storage.Files;
using Millrace.Testing;

namespace Millrace.Storage.Tests.Files;

public sealed class ObjectWriterTests : IDisposable
{
    private readonly StoreDirectory _folder = new();
    private readonly ObjectDatabase _database;
    private readonly ObjectWriter _writer;

    public ObjectWriterTests()
    {
        Directory.CreateDirectory(_folder.Options.Folder);
        _database = new ObjectDatabase(Path.Combine(_folder.Options.Folder, "test.db"), _folder.Options.Timeout);
        _writer = new ObjectWriter(
            _database, _database.Open(), new DiskSpaceGuard(_folder.Options), _folder.Options, TimeProvider.System);
    }

    /// <summary>
    /// A lock timeout fails the whole batch, because retrying each change separately would wait for the lock again.
    /// </summary>
    [Theory]
    [InlineData(SQLitePCL.raw.SQLITE_FULL, ObjectStoreFault.Full, false)]
    [InlineData(SQLitePCL.raw.SQLITE_BUSY, ObjectStoreFault.Unavailable, true)]
    public async Task Execute_WhenBatchedChangeFails_FailsTooUnlessDiskWasFull(
        int code, ObjectStoreFault fault, bool failsToo)
    {
        using var began = new ManualResetEventSlim();
        using var goOn = new ManualResetEventSlim();
        var ahead = ExecuteAsync(() =>
        {
            began.Set();
            return goOn.Wait(Wait.DefaultTimeout);
        });
        Assert.True(began.Wait(Wait.DefaultTimeout, TestContext.Current.CancellationToken));
        var failing = ExecuteAsync(() => throw new SqliteException("Injected test failure.", code));
        var beside = ExecuteAsync(() => true);
        goOn.Set();

        Assert.True(await ahead.Within());
        Assert.Equal(fault, (await Assert.ThrowsAsync<ObjectStoreException>(() => failing.Within())).Fault);
        if (failsToo) Assert.Equal(fault, (await Assert.ThrowsAsync<ObjectStoreException>(() => beside)).Fault);
        else Assert.True(await beside.Within());
    }

    public void Dispose()
    {
        _writer.Dispose();
        _database.Dispose();
        _folder.Dispose();
    }

    private Task<bool> ExecuteAsync(Func<bool> run) => _writer.ExecuteAsync(_ => run(), 0, CancellationToken.None);
}
