namespace Millrace.Tests.StoredOriginals;

/// <summary>Checks seeded histories of commands against the rules in <see cref="ModelHistory"/>.</summary>
public sealed class NoLossTests
{
    [Fact]
    public Task RandomCommands_LoseNoImageAndChangeOnlyTheirTarget() => RunAsync(seed: 1, rounds: 3);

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
        var history = new ModelHistory(world, random);
        Func<Task>[] steps =
        [
            history.ImportAsync, history.ImportAsync, history.ImportAsync, history.ExportAsync, history.RenameAsync,
            history.DeleteAsync, history.EmptyTrashAsync, history.BackUpAsync, history.RestoreAsync,
        ];
        await history.ImportAsync();
        for (var round = 1; round <= rounds; round++)
        {
            if (round == rounds) await history.MigrateAsync();
            random.Shuffle(steps);
            foreach (var step in steps) await step();
        }
        await history.VerifyFilesAsync();
    }
}
