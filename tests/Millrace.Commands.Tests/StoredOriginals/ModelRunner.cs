using Millrace.Testing;

namespace Millrace.Commands.Tests.StoredOriginals;

/// <summary>The result of a command that has run to its end.</summary>
internal sealed record ModelResult(int ExitCode, string Errors);

/// <param name="WasKilled">Whether a first attempt was killed, which may have done some or all of the work.</param>
internal sealed record ModelStep(WorldState Before, WorldState After, ModelResult Result, bool WasKilled)
{
    public bool IsDone => Result.ExitCode == 0;
}

/// <summary>
/// Runs and kills commands on a <see cref="ModelWorld"/>. After each step, including a killed one, every image must be
/// live or in the trash, and nothing outside the command's target may have changed. The bytes of every local file must
/// still exist somewhere, unless an export since the last restore has left the file equal to its original, or the
/// command has <c>--force</c>.
/// </summary>
internal sealed class ModelRunner(ModelWorld world, Random random)
{
    private readonly HashSet<KeyValuePair<string, string>> _exported = [];

    /// <summary>Notes a restore or a migration, after which an earlier export proves nothing.</summary>
    public void StartHistory() => _exported.Clear();

    /// <summary>Returns the files whose bytes the server lacks, and is not known to have deleted.</summary>
    public IEnumerable<string> FindOnlyCopies(WorldState state) =>
        state.Files.Except(_exported).Where(file => !state.Images.Contains(file.Value)).Select(file => file.Key);

    /// <summary>Runs a step. A third are first killed after their first effect, some with the server.</summary>
    public async Task<ModelStep> RunAsync(
        string[] command, Func<string, bool> isTargetPath, Func<string, bool>? isTargetFile = null)
    {
        var before = await world.ObserveAsync();
        var kills = random.Next(3) == 0;
        if (kills)
        {
            await KillAsync(command, DescribeAsync, killsServer: random.Next(3) == 0);
            await CheckAsync();
        }
        var result = await ExecuteAsync(command);
        return new(before, await CheckAsync(), result, kills);

        async Task<WorldState> CheckAsync()
        {
            var after = await world.ObserveAsync();
            Assert.Subset(after.Images, before.Images);
            Assert.Equal(
                before.Live.Where(each => !isTargetPath(each.Key)), after.Live.Where(each => !isTargetPath(each.Key)));
            Assert.Equal(
                before.Files.Where(each => isTargetFile?.Invoke(each.Key) != true),
                after.Files.Where(each => isTargetFile?.Invoke(each.Key) != true));
            var remaining = after.Images.Union(after.Files.Values).ToHashSet();
            var lost = before.Files.Except(_exported).Where(file => !remaining.Contains(file.Value));
            if (!command.Contains("--force")) Assert.Empty(lost);
            if (command is [_, "export", ..])
            {
                var live = after.Live.Values.ToHashSet();
                _exported.UnionWith(after.Files.Where(file => isTargetFile!(file.Key) && live.Contains(file.Value)));
            }
            return after;
        }
    }

    public Task<ModelResult> ExecuteAsync(params string[] command) =>
        FinishAsync(string.Join(' ', command), world.Start(command));

    /// <summary>Runs the commands that another one has printed as its undo.</summary>
    public Task<ModelResult> UndoAsync(ModelResult result) =>
        FinishAsync("undo", world.StartShell(Shop.FindUndo(result.Errors)));

    /// <summary>Returns false if the command ended before it had an effect.</summary>
    public async Task<bool> KillAsync(string[] command, Func<Task<string>> describe, bool killsServer = false)
    {
        var (before, hasEffect) = (await describe(), false);
        Log($"{string.Join(' ', command)}: killed{(killsServer ? " with the server" : "")}");
        await using (var process = world.Start(command))
        {
            await Wait.UntilAsync(
                async () => (hasEffect = await describe() != before) || process.HasExited, "the command has an effect");
            if (killsServer) await world.KillServerAsync();
        }
        if (killsServer) await world.RestartAsync();
        return hasEffect;
    }

    public static string DescribeDirectory(string path) => $"{Directory.GetLastWriteTimeUtc(path).Ticks}";

    private async Task<string> DescribeAsync() =>
        string.Join(' ', await world.Originals.ListAsync("", Cancel).ToListAsync(Cancel))
        + DescribeDirectory(world.Disk["export"]) + DescribeDirectory(world.Disk["mirror"]);

    private static async Task<ModelResult> FinishAsync(string name, MillraceProcess process)
    {
        await using (process)
        {
            var exitCode = await process.WaitForExitAsync(TimeSpan.FromMinutes(5));
            Log($"{name}: {exitCode}\n{process.Errors}");
            Assert.InRange(exitCode, 0, 2);
            return new(exitCode, process.Errors);
        }
    }

    private static void Log(string line) => TestContext.Current.TestOutputHelper!.WriteLine(line);
}
