using Millrace.Testing;

namespace Millrace.Identity.Tests.Following;

public sealed class EdgeDeregistrationTests
{
    [Fact]
    public async Task Stop_Always_TellsManagementOnceNobodyFollowsAnyMore()
    {
        var feed = new MemoryFeed();
        feed.Put(Accounts.Plan);
        var follower = await Follower.StartAsync(feed);
        await Wait.UntilAsync(() => follower.Known.Table is not null && feed.ChangeCalls > 1, "it followed");
        Assert.Empty(feed.Left);

        await follower.DisposeAsync();

        Assert.Single(feed.Left);
    }

    [Fact]
    public async Task Stop_WhileManagementIsAway_EndsAllTheSame()
    {
        var feed = new MemoryFeed();
        var follower = await Follower.StartAsync(feed);
        feed.IsDown = true;

        await follower.DisposeAsync();

        Assert.Empty(feed.Left);
    }
}
