using Millrace.Core.Identity;
using Millrace.Testing;

namespace Millrace.Identity.Tests.Following;

public sealed class KeyLookupTests
{
    private readonly MemoryFeed _feed = new();

    public KeyLookupTests()
    {
        _feed.Put(Accounts.Plan, Accounts.Tenant("t"), Accounts.Key(1, "t"));
    }

    [Fact]
    public async Task LookUp_KeyNotYetReplicated_FindsKey()
    {
        await using var follower = await FollowerAsync();
        _feed.DeliversChanges = false;
        _feed.Put(Accounts.Key(2, "t"));

        await follower.Lookup.LookUpAsync(Accounts.Hash(2), Cancel);

        Assert.Equal(KeyStatus.Live, follower.GetStatus(2));
    }

    [Fact]
    public async Task LookUp_WhenConcurrent_SendsOneRequest()
    {
        await using var follower = await FollowerAsync();
        var gate = new TaskCompletionSource();
        _feed.FindGate = gate.Task;

        var asking = Enumerable.Range(0, 50)
            .Select(_ => follower.Lookup.LookUpAsync(Accounts.Hash(2), Cancel)).ToArray();
        gate.SetResult();
        await Task.WhenAll(asking);

        Assert.Equal(1, _feed.Finds);
    }

    [Fact]
    public async Task LookUp_UnknownKey_CachesNegativeResult()
    {
        await using var follower = await FollowerAsync(("Identity:UnknownKeep", "00:05:00"));

        await follower.Lookup.LookUpAsync(Accounts.Hash(2), Cancel);
        await follower.Lookup.LookUpAsync(Accounts.Hash(2), Cancel);

        Assert.Equal(1, _feed.Finds);
    }

    [Fact]
    public async Task LookUp_WhenManagementHangs_TimesOutWithoutThrowing()
    {
        await using var follower = await FollowerAsync(("Identity:AskTimeout", "00:00:00.020"));
        _feed.FindGate = new TaskCompletionSource().Task;

        await follower.Lookup.LookUpAsync(Accounts.Hash(2), Cancel).WaitAsync(Wait.DefaultTimeout, Cancel);

        Assert.Equal(1, _feed.Finds);
    }

    [Fact]
    public async Task LookUp_WhenManagementIsDown_DoesNotThrow()
    {
        await using var follower = await FollowerAsync();
        _feed.IsDown = true;

        await follower.Lookup.LookUpAsync(Accounts.Hash(2), Cancel);

        Assert.Equal(KeyStatus.Absent, follower.GetStatus(2));
    }

    [Fact]
    public async Task LookUp_ManyUnknownKeys_IsRateLimited()
    {
        await using var follower = await FollowerAsync(
            ("Identity:AsksPerSecond", "0.1"), ("Identity:AsksAtOnce", "5"));

        for (var key = 100; key < 200; key++) await follower.Lookup.LookUpAsync(Accounts.Hash(key), Cancel);

        Assert.InRange(_feed.Finds, 5, 7);
    }

    private async Task<Follower> FollowerAsync(params (string Key, string Value)[] settings)
    {
        var follower = await Follower.StartAsync(_feed, null, settings);
        await follower.UntilAsync(1, KeyStatus.Live);
        return follower;
    }
}
