using Millrace.Testing;

namespace Millrace.Identity.Tests.Following;

public sealed class EdgeDeregistrationTests
{
    [Fact]
    public async Task Stop_DeregistersFromManagement()
    {
        var feed = new MemoryFeed();
        feed.Put(Accounts.Plan);
        var follower = await Follower.StartAsync(feed);
        await Wait.UntilAsync(() => follower.Cache.Table is not null && feed.ChangeCalls > 1, "replication is running");
        Assert.Empty(feed.Left);

        await follower.DisposeAsync();

        Assert.Single(feed.Left);
    }

    [Fact]
    public async Task Stop_WhileManagementIsDown_StillCompletes()
    {
        var feed = new MemoryFeed();
        var follower = await Follower.StartAsync(feed);
        feed.IsDown = true;

        await follower.DisposeAsync();

        Assert.Empty(feed.Left);
    }
}
