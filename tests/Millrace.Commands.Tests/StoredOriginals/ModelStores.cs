using Millrace.Engines;

namespace Millrace.Commands.Tests.StoredOriginals;

/// <summary>Backs up, restores and migrates a <see cref="ModelWorld"/>, and checks what the backup contains.</summary>
internal sealed class ModelStores(ModelWorld world, ModelRunner runner, ModelFiles files, Random random)
{
    // A migration writes this file just before it moves the first original.
    private const string BucketRecord = "data/originals.bucket";

    private static readonly string[] Migration = ["originals", "migrate"];

    private WorldState? _backup;
    private int _olderCount;

    // An update either contains every image, or is rejected and changes nothing. It cannot contain a bucket.
    public async Task BackUpAsync()
    {
        string[] command = ["backup", world.Disk["backup"]];
        if (random.Next(2) == 0) await runner.KillAsync(command, () => DescribeAsync(world.Disk["backup"]));
        var result = await runner.ExecuteAsync(command);
        Assert.Equal(world.HasBucket ? 2 : 0, result.ExitCode);
        if (result.ExitCode == 0) _backup = await world.ObserveAsync();
        else Assert.Contains("--force", result.Errors);
        Assert.Equal(_backup!.Images, await world.ReadBackupAsync());
    }

    public async Task RestoreAsync()
    {
        if (!world.HasBucket && _backup is not null) await RestoreAsync("backup", _backup);
    }

    /// <summary>Goes back to a backup that lacks uploads which the mirror and the latest backup have.</summary>
    public async Task RestoreOlderAsync()
    {
        if (world.HasBucket) return;
        await BackUpAsync();
        var (older, state) = ($"older{_olderCount++}", _backup!);
        (await ChildProcess.RunAsync(new("cp", ["-a", world.Disk["backup"], world.Disk[older]]))).EnsureSuccess("cp");
        foreach (var path in state.Live.Keys.Take(1).Append($"{older}.png"))
        {
            using var image = new MemoryStream(files.CreateImage());
            await world.Originals.UploadAsync(path, image, cancellationToken: Cancel);
        }
        await files.MirrorAsync();
        await BackUpAsync();
        await RestoreAsync(older, state);
        await files.MirrorAsync();
        Assert.Equal(2, (await runner.ExecuteAsync("backup", world.Disk["backup"])).ExitCode);
        Assert.Equal(0, (await runner.ExecuteAsync("backup", world.Disk["backup"], "--force")).ExitCode);
        _backup = state;
    }

    /// <summary>Moves to a bucket. A backup runs before, between the two attempts, and afterward.</summary>
    public async Task MigrateAsync()
    {
        await world.Originals.Trash.SetKeepAsync(TimeSpan.FromDays(20), Cancel);
        await BackUpAsync();
        var before = await world.ObserveAsync();
        await world.AddBucketAsync();
        await runner.KillAsync(Migration, () => Task.FromResult($"{File.Exists(world.ServerDisk[BucketRecord])}"));

        // The first copy can exist while its source is still there, and an update then loses nothing.
        await runner.ExecuteAsync("backup", world.Disk["backup"]);
        Assert.Equal(before.Images, await world.ReadBackupAsync());
        Assert.Equal(0, (await runner.ExecuteAsync(Migration)).ExitCode);
        runner.StartHistory();
        await world.RestartAsync();
        AssertSameOriginals(before, await world.ObserveAsync());
        await BackUpAsync();
    }

    private async Task RestoreAsync(string backup, WorldState expected)
    {
        await world.KillServerAsync();
        Directory.Delete(world.ServerDisk["data"], recursive: true);
        string[] command = ["restore", world.Disk[backup]];
        var isKilled = random.Next(2) == 0
            && await runner.KillAsync(command, () => DescribeAsync(world.ServerDisk["data"]));

        // The kill can come after the last step, and a restore into a complete directory is refused.
        Assert.True((await runner.ExecuteAsync(command)).ExitCode == 0 || isKilled);
        runner.StartHistory();
        await world.RestartAsync();
        AssertSameOriginals(expected, await world.ObserveAsync());
    }

    private static Task<string> DescribeAsync(string path) => Task.FromResult(ModelRunner.DescribeDirectory(path));

    private static void AssertSameOriginals(WorldState expected, WorldState actual)
    {
        Assert.Equal(expected.Live, actual.Live);
        Assert.Equal(expected.Trash, actual.Trash);
    }
}
