using System.Globalization;
using static Millrace.Commands.Tests.StoredOriginals.ModelFiles;

namespace Millrace.Commands.Tests.StoredOriginals;

/// <summary>Runs random commands on a <see cref="ModelWorld"/>, and compares each exit code with the result.</summary>
internal sealed class ModelHistory(ModelWorld world, ModelRunner runner, ModelFiles files, Random random)
{
    private static readonly string[] Folders = ["a/", "a/2026/", "a-archive/", "b/"];

    public async Task ImportAsync()
    {
        files.ChangePhotos();
        var prefix = Pick([.. Folders, ""]);
        var step = await runner.RunAsync(
            ["originals", "import", world.Disk["photos"], "--prefix", prefix, "--delete"], IsIn(prefix));
        var photos = step.After.Files.Where(each => IsIn("photos/")(each.Key) && Path.HasExtension(each.Key))
            .ToDictionary(each => prefix + each.Key["photos/".Length..], each => each.Value);
        Assert.All(photos, file => Assert.Equal(file.Value, step.After.Live[file.Key]));

        // A dangling link can hide files that were to be uploaded.
        var isComplete = step.After.Live.Keys.Where(IsIn(prefix)).All(photos.ContainsKey);
        if (step.IsDone) Assert.True(isComplete);
        else Assert.True(!isComplete || step.After.Files.ContainsKey("photos/gone"));
    }

    public async Task ExportAsync() => await files.ExportAsync(await PickFolderAsync());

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

    /// <summary>Undoes a deletion after an upload has found the disk full.</summary>
    public async Task UndoAfterFullDiskAsync()
    {
        var (prefix, before) = (await PickFolderAsync(), await world.ObserveAsync());
        if (!before.Live.Keys.Any(IsIn(prefix))) return;
        var deletion = await runner.ExecuteAsync("originals", "delete", "--prefix", prefix);
        Assert.Equal(0, deletion.ExitCode);
        world.ServerDisk.Fill();
        using var image = new MemoryStream(files.CreateImage());
        var rejection = await Record.ExceptionAsync(
            () => world.Originals.UploadAsync("visitor.png", image, cancellationToken: Cancel));
        world.ServerDisk.Free();

        Assert.Equal(world.HasBucket, rejection is null);
        Assert.Equal(0, (await runner.UndoAsync(deletion)).ExitCode);
        var after = await world.ObserveAsync();
        Assert.Subset(after.Images, before.Images);
        Assert.All(before.Live.Keys.Where(IsIn(prefix)), path => Assert.Equal(before.Live[path], after.Live[path]));
    }

    /// <summary>Names the folder <c>a</c> without its slash, while <c>a-archive/</c> has originals.</summary>
    public async Task DeleteAmbiguousAsync()
    {
        foreach (var path in (string[])["a/0.png", "a-archive/0.png", "a-archive/0.png"])
        {
            using var image = new MemoryStream(files.CreateImage());
            await world.Originals.UploadAsync(path, image, cancellationToken: Cancel);
        }
        string[] verb = random.Next(2) == 0 ? ["delete"] : ["trash", "empty"];
        Assert.False((await runner.RunAsync(["originals", .. verb, "--prefix", "a"], _ => false)).IsDone);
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

    private async Task<string> PickFolderAsync()
    {
        var paths = (await world.ObserveAsync()).Live.Keys;
        string[] used = [.. Folders.Where(folder => paths.Any(IsIn(folder)))];
        return Pick(used.Length > 0 ? used : Folders);
    }

    private string Pick(string[] choices) => choices[random.Next(choices.Length)];
}
