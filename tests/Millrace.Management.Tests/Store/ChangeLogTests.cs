using Microsoft.EntityFrameworkCore;
using Millrace.Management.Store;
using Millrace.Primitives;

namespace Millrace.Management.Tests.Store;

public sealed class ChangeLogTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("millrace-management-").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public async Task Run_WithAnUnauditedChange_ThrowsAndSavesNothing()
    {
        await using var app = await TestApp.OpenAsync(TestApp.Sqlite(_folder));
        var changes = new ChangeLog(app.Connector, new ChangeSignal(), TimeProvider.System);

        await Assert.ThrowsAsync<InvalidOperationException>(() => changes.RunAsync<int>(
            TestApp.Actor, change => Task.FromResult(AddHost(change)), Cancel));

        Assert.False(await app.Connector.ReadAsync(db => db.Hosts.AnyAsync(Cancel)));
    }

    [Fact]
    public async Task Run_WithoutChanges_DoesNotIncrementTheRevision()
    {
        await using var app = await TestApp.OpenAsync(TestApp.Sqlite(_folder));
        var changes = new ChangeLog(app.Connector, new ChangeSignal(), TimeProvider.System);
        var before = await app.Connector.ReadAsync(db => db.Counter.AsNoTracking().SingleAsync(Cancel));

        var outcome = await changes.RunAsync<int>(
            TestApp.Actor, _ => Task.FromResult<Result<int, ManagementError>>(7), Cancel);

        Assert.Equal(7, outcome.Value);
        var after = await app.Connector.ReadAsync(db => db.Counter.AsNoTracking().SingleAsync(Cancel));
        Assert.Equal(before.Revision, after.Revision);
    }

    private static Result<int, ManagementError> AddHost(Change change)
    {
        change.Db.Hosts.Add(new HostRow { Host = "img.example", Tenant = "t-1" });
        return 1;
    }
}
