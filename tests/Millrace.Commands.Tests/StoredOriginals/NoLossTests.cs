namespace Millrace.Commands.Tests.StoredOriginals;

/// <summary>Checks seeded histories of commands against the rules in <see cref="ModelRunner"/>.</summary>
public sealed class NoLossTests
{
    [Fact]
    public Task RandomCommands_LoseNoImageAndChangeOnlyTheirTarget() => RunAsync(seed: 1, rounds: 2);

    [Theory]
    [Trait("Length", "long")]
    [InlineData(2)]
    [InlineData(3)]
    [InlineData(4)]
    public Task ManyRandomCommands_LoseNoImageAndChangeOnlyTheirTarget(int seed) => RunAsync(seed, rounds: 8);

    private static async Task RunAsync(int seed, int rounds)
    {
        await using var world = new ModelWorld();
        await world.RestartAsync();
        var random = new Random(seed);
        var runner = new ModelRunner(world, random);
        var files = new ModelFiles(world, runner, random);
        var history = new ModelHistory(world, runner, files, random);
        var stores = new ModelStores(world, runner, files, random);
        Func<Task>[] steps =
        [
            history.ImportAsync, history.ImportAsync, history.ImportAsync, history.ExportAsync, history.RenameAsync,
            history.OverwriteAsync, history.DeleteAsync, history.DeleteAmbiguousAsync, history.UndoAfterFullDiskAsync,
            history.EmptyTrashAsync, files.ExportOverPhotosAsync, files.MirrorAsync, files.ConvertAsync,
            stores.BackUpAsync, stores.RestoreAsync, stores.RestoreOlderAsync,
        ];
        await history.ImportAsync();
        for (var round = 1; round <= rounds; round++)
        {
            if (round == rounds)
            {
                // The backup must have images that the migration could take from it.
                await history.ImportAsync();
                await stores.MigrateAsync();
            }
            random.Shuffle(steps);
            foreach (var step in steps) await step();
        }
        await history.VerifyFilesAsync();
    }
}
