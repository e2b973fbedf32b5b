using Millrace.Imaging.Transforms;
using Millrace.Originals;
using static Millrace.Core.Tests.Originals.LibraryHarness;

namespace Millrace.Core.Tests.Originals;

public sealed class FocalPointStorageTests
{
    private static readonly FocalPoint Point = new(2_500, 7_000);
    private static readonly FocalPoint Corner = new(0, 0);

    private readonly LibraryHarness _harness = new();

    [Fact]
    public async Task Set_ChangesNothingElse_AndLeavesNoGarbageBehind()
    {
        for (var number = 0; number < 70; number++) await PutAsync(_harness.Open(), $"{number}", "photo");
        var before = await FindAsync("7");
        await _harness.CollectAllAsync();
        var objects = _harness.Store.Keys.Count;

        await SetAsync("7", Point);
        await _harness.CollectAllAsync();

        Assert.Equal(Point, (await FindAsync("7")).FocalPoint);
        Assert.Equal(("photo", objects), (await ReadAsync(_harness.Open(), "7"), _harness.Store.Keys.Count));
        await SetAsync("7", null);
        Assert.Equal(before, await FindAsync("7"));
    }

    [Fact]
    public async Task Set_WhenTheFileIsReplacedMeanwhile_FailsItsCondition()
    {
        var old = (await PutAsync(_harness.Open(), "a", "old")).After!;
        BeforeNextWrite(() => PutAsync(_harness.Open(), "a", "new"));

        var result = await _harness.Open()
            .SetFocalPointAsync(Tenant, "a", Point, new() { IfMatch = [old.ETag] }, Cancel);

        Assert.Equal((WriteStatus.PreconditionFailed, null), (result.Status, (await FindAsync("a")).FocalPoint));
    }

    [Theory]
    [InlineData("photo", false, true)]
    [InlineData("photo", true, true)]
    [InlineData("other", false, false)]
    public async Task Upload_KeepsThePointOnlyForTheSameBytes(string content, bool rewrites, bool isKept)
    {
        await StoreAsync("a", Point);

        var result = await PutAsync(_harness.Open(), "a", content, new() { RewritesIdentical = rewrites });

        Assert.Equal(isKept ? Point : null, result.After!.FocalPoint);
        Assert.Equal(result.After, await FindAsync("a"));
    }

    [Fact]
    public async Task Copy_OverTheSameBytes_BringsItsPoint()
    {
        await StoreAsync("a", Point);
        await StoreAsync("b", Corner);

        await _harness.Open().PutAsync(Tenant, await ReadUploadAsync("a", "b"), WriteConditions.None, Cancel);

        Assert.Equal(Point, (await FindAsync("b")).FocalPoint);
    }

    [Fact]
    public async Task Move_TakesAPointThatIsSetMeanwhile_AndRemembersItsSource()
    {
        await StoreAsync("a", Corner);
        var move = await ReadUploadAsync("a", "b") with { MovedFrom = await FindAsync("a"), MoveSource = "9f2c" };
        BeforeNextWrite(() => SetAsync("a", Point));

        await _harness.Open().PutAsync(Tenant, move, WriteConditions.None, Cancel);

        var moved = await FindAsync("b");
        Assert.Equal((Point, "9f2c"), (moved.FocalPoint, moved.MoveSource));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Restore_BringsThePointBack_UnlessTheSameFileHasANewerOne(bool hasNewer)
    {
        await StoreAsync("a", Point);
        await _harness.TrashAsync("a");
        if (hasNewer) await StoreAsync("a", Corner);
        var entry = Assert.Single(await _harness.ListTrashAsync());

        await new OriginalRestorer(_harness.Open()).RestoreAsync(Tenant, entry, "a", false, Trashing, Cancel);

        Assert.Equal(hasNewer ? Corner : Point, (await FindAsync("a")).FocalPoint);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Transfer_MovesThePointsOfOriginalsAndOfTheTrash(bool isUploadedAgain)
    {
        await StoreAsync("live", Point);
        await StoreAsync("deleted", Corner);
        await _harness.TrashAsync("deleted");
        var target = new LibraryHarness();
        if (isUploadedAgain) await PutAsync(target.Open(), "live", "photo");
        var transfer = new OriginalTransfer(_harness.Open(), target.Open());

        Assert.Null(await transfer.MoveAsync(Tenant, await FindAsync("live"), Cancel));
        Assert.Null(await transfer.MoveAsync(Tenant, Assert.Single(await _harness.ListTrashAsync()), Cancel));

        Assert.Equal(Point, (await target.Open().FindAsync(Tenant, "live", Cancel))!.FocalPoint);
        Assert.Equal(Corner, Assert.Single(await target.ListTrashAsync()).Original.FocalPoint);
    }

    private void BeforeNextWrite(Func<Task> action) => _harness.Store.OnPut = _ =>
    {
        _harness.Store.OnPut = null;
        return action();
    };

    private async Task<StoredOriginal> FindAsync(string path) =>
        (await _harness.Open().FindAsync(Tenant, path, Cancel))!;

    private async Task<OriginalUpload> ReadUploadAsync(string from, string to) =>
        OriginalUpload.From(await FindAsync(from), to, "photo"u8.ToArray());

    private Task<WriteResult> SetAsync(string path, FocalPoint? point) =>
        _harness.Open().SetFocalPointAsync(Tenant, path, point, Trashing, Cancel);

    private async Task StoreAsync(string path, FocalPoint point)
    {
        await PutAsync(_harness.Open(), path, "photo");
        await SetAsync(path, point);
    }
}
