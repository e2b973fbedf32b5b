using System.Globalization;
using ImageMagick;

namespace Millrace.Commands.Tests.StoredOriginals;

/// <summary>Runs random commands on a <see cref="ModelWorld"/>, and compares each exit code with the result.</summary>
internal sealed class ModelHistory(ModelWorld world, ModelRunner runner, Random random)
{
    private static readonly string[] Folders = ["a/", "a/2026/", "a-archive/", "b/"];

    private int _images;

    public async Task ImportAsync()
    {
        ChangePhotos();
        var prefix = Pick([.. Folders, ""]);
        var step = await runner.RunAsync(
            ["originals", "import", world.Disk["photos"], "--prefix", prefix, "--delete"], IsIn(prefix));
        var files = step.After.Files.Where(each => IsIn("photos/")(each.Key) && Path.HasExtension(each.Key))
            .ToDictionary(each => prefix + each.Key["photos/".Length..], each => each.Value);
        Assert.All(files, file => Assert.Equal(file.Value, step.After.Live[file.Key]));

        // A dangling link can hide files that were to be uploaded.
        var isComplete = step.After.Live.Keys.Where(IsIn(prefix)).All(files.ContainsKey);
        if (step.IsDone) Assert.True(isComplete);
        else Assert.True(!isComplete || step.After.Files.ContainsKey("photos/gone"));
    }

    public async Task ExportAsync()
    {
        var prefix = await PickFolderAsync();
        Write($"outside/{_images}.png");
        var stale = $"export/stale/old{_images}.png";
        Write(stale);
        Link(Pick(["export/x", "export/y"]), Pick(["stale", "."]));
        // An export writes through links, so those that leave its directory have names that no original uses.
        Link(Pick(["export/latest", "export/elsewhere"]), Pick(["../outside", "../photos"]));
        var step = await runner.RunAsync(
            ["originals", "export", world.Disk["export"], "--prefix", prefix, "--delete"], _ => false, IsIn("export/"));
        var originals = step.After.Live.Where(each => IsIn(prefix)(each.Key)).ToList();
        var isComplete = originals.Count > 0 && !step.After.Files.ContainsKey(stale) && originals.TrueForAll(each =>
            world.Disk["export/" + each.Key[prefix.Length..]] is var file && File.Exists(file)
            && ModelWorld.Hash(File.ReadAllBytes(file)) == each.Value);
        Assert.Equal(isComplete, step.IsDone);
    }

    public async Task RenameAsync()
    {
        var from = await PickFolderAsync();
        var to = Pick([.. Folders.Except([from]), from + "new/"]);
        var step = await runner.RunAsync(["originals", "rename", from, to], path => IsIn(from)(path) || IsIn(to)(path));
        Assert.Equal(step.Before.Trash, step.After.Trash);
        Assert.Equal(step.Before.Live.Values.Order(), step.After.Live.Values.Order());
        var remains = step.After.Live.Keys.Any(path => Rename(path) != path);
        if (!step.WasKilled) Assert.Equal(step.Before.Live.Keys.Any(IsIn(from)) && !remains, step.IsDone);
        if (step.IsDone)
            Assert.Equal(step.Before.Live.ToDictionary(each => Rename(each.Key), each => each.Value), step.After.Live);

        string Rename(string path) =>
            IsIn(from)(path) && !(IsIn(from)(to) && IsIn(to)(path)) ? to + path[from.Length..] : path;
    }

    public async Task OverwriteAsync()
    {
        var before = await world.ObserveAsync();
        string[] paths = [.. before.Live.DistinctBy(each => each.Value).Select(each => each.Key)];
        if (paths.Length < 2) return;
        random.Shuffle(paths);
        var rename = await runner.ExecuteAsync("originals", "rename", paths[0], paths[1], "--overwrite");
        Assert.Equal((0, before.Live[paths[0]]), (rename.ExitCode, (await world.ObserveAsync()).Live[paths[1]]));
        Assert.Equal(0, (await runner.UndoAsync(rename)).ExitCode);
        Assert.Equal(before.Live, (await world.ObserveAsync()).Live);
    }

    public async Task DeleteAsync()
    {
        var prefix = await PickFolderAsync();
        var (before, after, result, _) =
            await runner.RunAsync(["originals", "delete", "--prefix", prefix], IsIn(prefix));
        Assert.Equal(0, result.ExitCode);
        Assert.DoesNotContain(after.Live.Keys, path => IsIn(prefix)(path));
        var added = after.Trash.Except(before.Trash).ToList();
        if (added.Count == 0 || random.Next(2) == 0) return;
        var since = added.Min(entry => entry.DeletedAt).ToString("O", CultureInfo.InvariantCulture);
        var undo = await runner.RunAsync(
            ["originals", "trash", "restore", "--prefix", prefix, "--since", since], IsIn(prefix));
        Assert.Equal(before.Live, undo.After.Live);
        Assert.True(undo.IsDone);
    }

    /// <summary>Undoes a deletion on a disk that is low, or that becomes low through the restore's copies.</summary>
    public async Task UndoOnLowDiskAsync()
    {
        if (await DeleteFolderAsync() is not var (before, deletion)) return;
        world.ServerDisk.Fill(ModelDisk.LowBytes + (random.Next(2) == 0 ? 50_000 : -30_000_000));
        var undo = await runner.UndoAsync(deletion);
        world.ServerDisk.Free();
        var after = await world.ObserveAsync();
        Assert.Equal(before.Live, after.Live);
        Assert.Equal(before.Trash, after.Trash);
        Assert.Equal(0, undo.ExitCode);
    }

    /// <summary>Undoes a deletion after the disk was low during an upload. Only the trash may lose images.</summary>
    public async Task UndoAfterFullDiskAsync()
    {
        if (await DeleteFolderAsync() is not var (before, deletion)) return;
        using var image = new MemoryStream(CreateImage());
        world.ServerDisk.Fill(ModelDisk.LowBytes - 30_000_000);
        var upload = await world.Originals.UploadAsync($"visitor/{_images}.png", image, cancellationToken: Cancel);
        world.ServerDisk.Free();
        var undo = await runner.UndoAsync(deletion);
        var live = (await world.ObserveAsync()).Live;
        Assert.True(live.Remove(upload.Path));
        Assert.Empty(live.Except(before.Live));
        var missing = before.Live.Keys.Except(live.Keys).ToList();
        Assert.Equal(world.HasBucket, missing.Count == 0);
        Assert.Equal(missing.Count == 0 ? 0 : 1, undo.ExitCode);
        Assert.Equal(missing, undo.Errors.Split('\n', StringSplitOptions.RemoveEmptyEntries)
            .Select(line => line.Split(": ")[0]).Order(StringComparer.Ordinal));
    }

    public async Task EmptyTrashAsync()
    {
        var (prefix, before) = (Pick(Folders), await world.ObserveAsync());
        Assert.Equal(0, (await runner.ExecuteAsync("originals", "trash", "empty", "--prefix", prefix)).ExitCode);
        var after = await world.ObserveAsync();
        Assert.Equal(before.Live, after.Live);
        Assert.Equal(before.Trash.Where(entry => !IsIn(prefix)(entry.Original.Path)), after.Trash);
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

    // Returns null if the folder was empty.
    private async Task<(WorldState Before, ModelResult Result)?> DeleteFolderAsync()
    {
        var (prefix, before) = (await PickFolderAsync(), await world.ObserveAsync());
        var result = await runner.ExecuteAsync("originals", "delete", "--prefix", prefix);
        Assert.Equal(0, result.ExitCode);
        return before.Live.Keys.Any(IsIn(prefix)) ? (before, result) : null;
    }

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

    private void Write(string file) => world.Disk.Write(file, CreateImage());

    // Some images are too large for a row of the store's database.
    private byte[] CreateImage()
    {
        using var image = new MagickImage(MagickColors.Teal, 8, 8);
        return [
            .. image.ToByteArray(MagickFormat.Png), .. new byte[random.Next(2) * 70_000],
            .. BitConverter.GetBytes(_images++)];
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
