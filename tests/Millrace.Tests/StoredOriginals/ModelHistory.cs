using System.Globalization;
using ImageMagick;
using Millrace.Testing;

namespace Millrace.Tests.StoredOriginals;

/// <summary>
/// Runs random commands on a <see cref="ModelWorld"/>. After each command, including a killed one, every image must be
/// live or in the trash, and nothing outside the command's target may have changed.
/// </summary>
internal sealed class ModelHistory(ModelWorld world, Random random)
{
    private static readonly string[] Folders = ["a/", "a/2026/", "a-archive/", "b/"];

    private int _images;
    private WorldState? _backup;

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public async Task ImportAsync()
    {
        ChangePhotos();
        var prefix = Pick([.. Folders, ""]);
        var (_, after, isDone) = await RunAsync(
            ["originals", "import", world.Disk["photos"], "--prefix", prefix, "--delete"], IsIn(prefix));
        foreach (var (file, hash) in after.Files.Where(each => isDone && IsIn("photos/")(each.Key)))
        {
            if (Path.HasExtension(file)) Assert.Equal(hash, after.Live[prefix + file["photos/".Length..]]);
        }
    }

    public async Task ExportAsync()
    {
        var prefix = await PickFolderAsync();
        Write($"outside/{_images}.png");
        Write($"export/stale/{_images}.png");
        Link(Pick(["export/x", "export/y"]), Pick(["stale", "."]));
        // An export writes through links, so those that leave its directory have names that no original uses.
        Link(Pick(["export/latest", "export/elsewhere"]), Pick(["../outside", "../photos"]));
        var (_, after, isDone) = await RunAsync(
            ["originals", "export", world.Disk["export"], "--prefix", prefix, "--delete"], _ => false, IsIn("export/"));
        foreach (var (path, hash) in after.Live.Where(each => isDone && IsIn(prefix)(each.Key)))
        {
            var file = world.Disk["export/" + path[prefix.Length..]];
            Assert.Equal(hash, ModelWorld.Hash(await File.ReadAllBytesAsync(file, Cancel)));
        }
    }

    public async Task RenameAsync()
    {
        var from = await PickFolderAsync();
        var to = Pick([.. Folders.Except([from]), from + "new/"]);
        var (before, after, isDone) = await RunAsync(
            ["originals", "rename", from, to], path => IsIn(from)(path) || IsIn(to)(path));
        Assert.Equal(before.Trash, after.Trash);
        var expected = before.Live.ToDictionary(each => isDone ? Rename(each.Key) : each.Key, each => each.Value);
        Assert.Equal(expected.Values.Order(), after.Live.Values.Order());
        if (isDone) Assert.Equal(expected, after.Live);

        string Rename(string path) =>
            IsIn(from)(path) && !(IsIn(from)(to) && IsIn(to)(path)) ? to + path[from.Length..] : path;
    }

    public async Task DeleteAsync()
    {
        var prefix = await PickFolderAsync();
        var (before, after, _) = await RunAsync(["originals", "delete", "--prefix", prefix], IsIn(prefix));
        Assert.DoesNotContain(after.Live.Keys, path => IsIn(prefix)(path));
        var added = after.Trash.Except(before.Trash).ToList();
        if (added.Count == 0 || random.Next(2) == 0) return;
        var since = added.Min(entry => entry.DeletedAt).ToString("O", CultureInfo.InvariantCulture);
        var (_, undone, _) = await RunAsync(
            ["originals", "trash", "restore", "--prefix", prefix, "--since", since], IsIn(prefix));
        Assert.Equal(before.Live, undone.Live);
    }

    public async Task EmptyTrashAsync()
    {
        var (prefix, before) = (Pick(Folders), await world.ObserveAsync());
        await ExecuteAsync(["originals", "trash", "empty", "--prefix", prefix]);
        var after = await world.ObserveAsync();
        Assert.Equal(before.Live, after.Live);
        Assert.Equal(before.Trash.Where(entry => !IsIn(prefix)(entry.Original.Path)), after.Trash);
    }

    // The backup of a single server does not cover a bucket.
    public async Task BackUpAsync()
    {
        if (world.HasBucket) return;
        string[] command = ["backup", world.Disk["backup"]];
        if (random.Next(2) == 0) await KillAsync(command, () => Task.FromResult(DescribeDirectory("backup")));
        Assert.True(await ExecuteAsync(command));
        _backup = await world.ObserveAsync();
    }

    public async Task RestoreAsync()
    {
        if (world.HasBucket || _backup is null) return;
        await world.KillServerAsync();
        Directory.Delete(world.Disk["data"], recursive: true);
        string[] command = ["restore", world.Disk["backup"]];
        var isKilled = random.Next(2) == 0
            && await KillAsync(command, () => Task.FromResult(DescribeDirectory("data")));

        // The kill can come after the last step, and a restore into a complete directory is refused.
        Assert.True(await ExecuteAsync(command) || isKilled);
        await world.RestartAsync();
        AssertSameOriginals(_backup, await world.ObserveAsync());
    }

    public async Task MigrateAsync()
    {
        await world.Originals.Trash.SetKeepAsync(TimeSpan.FromDays(20), Cancel);
        var before = await world.ObserveAsync();
        await world.AddBucketAsync();
        await KillAsync(["originals", "migrate"], DescribeAsync);
        Assert.True(await ExecuteAsync(["originals", "migrate"]));
        AssertSameOriginals(before, await world.ObserveAsync());
    }

    /// <summary>Restores every entry of the trash, and compares every file with its hash.</summary>
    public async Task VerifyFilesAsync()
    {
        var before = await world.ObserveAsync();
        foreach (var entry in before.Trash)
            await world.Originals.Trash.RestoreAsync(entry.Id, "restored/" + entry.Id, false, Cancel);
        HashSet<string> downloaded = [];
        foreach (var path in (await world.ObserveAsync()).Live.Keys)
            downloaded.Add(ModelWorld.Hash(await world.Originals.DownloadAsync(path, Cancel)));
        Assert.NotEmpty(downloaded);
        Assert.Equal(before.Images, downloaded);
    }

    private static Func<string, bool> IsIn(string folder) => path => path.StartsWith(folder, StringComparison.Ordinal);

    private static void AssertSameOriginals(WorldState expected, WorldState actual)
    {
        Assert.Equal(expected.Live, actual.Live);
        Assert.Equal(expected.Trash, actual.Trash);
    }

    // A third of the commands are first killed after their first effect, some of them together with the server.
    private async Task<(WorldState Before, WorldState After, bool IsDone)> RunAsync(
        string[] command, Func<string, bool> isTargetPath, Func<string, bool>? isTargetFile = null)
    {
        var before = await world.ObserveAsync();
        if (random.Next(3) == 0)
        {
            await KillAsync(command, DescribeAsync, killsServer: random.Next(3) == 0);
            await CheckAsync();
        }
        var isDone = await ExecuteAsync(command);
        return (before, await CheckAsync(), isDone);

        async Task<WorldState> CheckAsync()
        {
            var after = await world.ObserveAsync();
            Assert.Subset(after.Images, before.Images);
            Assert.Equal(
                before.Live.Where(each => !isTargetPath(each.Key)), after.Live.Where(each => !isTargetPath(each.Key)));
            Assert.Equal(
                before.Files.Where(each => isTargetFile?.Invoke(each.Key) != true),
                after.Files.Where(each => isTargetFile?.Invoke(each.Key) != true));
            return after;
        }
    }

    private async Task<bool> ExecuteAsync(string[] command)
    {
        await using var process = world.Start(command);
        var exitCode = await process.WaitForExitAsync(TimeSpan.FromMinutes(5));
        Log($"{string.Join(' ', command)}: {exitCode}\n{process.Errors}");
        Assert.InRange(exitCode, 0, 2);
        return exitCode == 0;
    }

    // Returns false if the command ended before it had an effect.
    private async Task<bool> KillAsync(string[] command, Func<Task<string>> describe, bool killsServer = false)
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

    private async Task<string> DescribeAsync() =>
        string.Join(' ', await world.Originals.ListAsync("", Cancel).ToListAsync(Cancel)) + DescribeDirectory("export");

    private string DescribeDirectory(string name) => $"{Directory.GetLastWriteTimeUtc(world.Disk[name]).Ticks}";

    private static void Log(string line) => TestContext.Current.TestOutputHelper!.WriteLine(line);

    private void ChangePhotos()
    {
        for (var i = 0; i < 12; i++) Write($"photos/{Pick(["", "x/", "y/", "2026/"])}{random.Next(6)}.png");
        File.Delete(world.Disk[$"photos/{random.Next(6)}.png"]);
        foreach (var link in (string[])["up", "gone"]) File.Delete(world.Disk["photos/" + link]);
        var directory = Directory.CreateDirectory(world.Disk["photos/" + Pick(["x", "y"])]);
        switch (random.Next(6))
        {
            case 0: Link("photos/up", "."); break;
            case 1: Link("photos/gone", "../unmounted"); break;
            case 2: Array.ForEach(directory.GetFiles(), file => file.Delete()); break;
            case 3: directory.Delete(recursive: true); break;
        }
    }

    // Some images are too large for a row of the store's database.
    private void Write(string file)
    {
        using var image = new MagickImage(MagickColors.Teal, 8, 8);
        world.Disk.Write(file, [
            .. image.ToByteArray(MagickFormat.Png), .. new byte[random.Next(2) * 70_000],
            .. BitConverter.GetBytes(_images++)]);
    }

    private void Link(string link, string target)
    {
        if (!Path.Exists(world.Disk[link])) File.CreateSymbolicLink(world.Disk[link], target);
    }

    private async Task<string> PickFolderAsync()
    {
        var paths = (await world.ObserveAsync()).Live.Keys;
        string[] used = [.. Folders.Where(folder => paths.Any(IsIn(folder)))];
        return Pick(used.Length > 0 ? used : Folders);
    }

    private string Pick(string[] choices) => choices[random.Next(choices.Length)];
}
