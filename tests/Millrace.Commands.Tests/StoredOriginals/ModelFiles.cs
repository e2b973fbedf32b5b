using ImageMagick;

namespace Millrace.Commands.Tests.StoredOriginals;

/// <summary>Edits the local files of a <see cref="ModelWorld"/>, and runs the commands that write them.</summary>
internal sealed class ModelFiles(ModelWorld world, ModelRunner runner, Random random)
{
    private int _images;

    public static Func<string, bool> IsIn(string folder) => path => path.StartsWith(folder, StringComparison.Ordinal);

    /// <summary>Exports into a directory with links and with the user's own files, and then forces it.</summary>
    public async Task ExportAsync(string prefix)
    {
        Write($"outside/{_images}.png");
        var stale = $"export/stale/old{_images}.png";
        Write(stale);
        Link(Pick(["export/x", "export/y"]), Pick(["stale", "."]));

        // An export writes through links, so those that leave its directory have names that no original uses.
        Link(Pick(["export/latest", "export/elsewhere"]), Pick(["../outside", "../photos"]));
        string[] command = ["originals", "export", world.Disk["export"], "--prefix", prefix, "--delete"];
        Assert.False((await runner.RunAsync(command, _ => false, IsIn("export/"))).IsDone);
        var step = await runner.RunAsync([.. command, "--force"], _ => false, IsIn("export/"));
        var originals = step.After.Live.Where(each => IsIn(prefix)(each.Key)).ToList();
        var isComplete = originals.Count > 0 && !step.After.Files.ContainsKey(stale) && originals.TrueForAll(each =>
            world.Disk["export/" + each.Key[prefix.Length..]] is var file && File.Exists(file)
            && ModelWorld.Hash(File.ReadAllBytes(file)) == each.Value);
        Assert.Equal(isComplete, step.IsDone);
    }

    /// <summary>Exports into the directory of the imports, whose files have been edited since.</summary>
    public async Task ExportOverPhotosAsync()
    {
        ChangePhotos();
        string[] command = ["originals", "export", world.Disk["photos"], "--prefix", Pick(["a/", "b/"]), "--delete"];
        Assert.False((await runner.RunAsync(command, _ => false, IsIn("photos/"))).IsDone);
    }

    /// <summary>Updates a mirror that nobody edits. That needs a flag only for files from an earlier history.</summary>
    public async Task MirrorAsync()
    {
        string[] command = ["originals", "export", world.Disk["mirror"], "--delete"];
        var onlyCopies = runner.FindOnlyCopies(await world.ObserveAsync()).Where(IsIn("mirror/")).ToList();
        var step = await runner.RunAsync(command, _ => false, IsIn("mirror/"));
        if (step.After.Live.Count == 0) return;
        if (onlyCopies.Count > 0)
        {
            Assert.False(step.IsDone);
            Assert.All(onlyCopies, file => Assert.Contains(file, step.Result.Errors));
            step = await runner.RunAsync([.. command, "--force"], _ => false, IsIn("mirror/"));
        }
        Assert.True(step.IsDone);
        Assert.Equal(
            step.After.Live.ToDictionary(each => "mirror/" + each.Key, each => each.Value),
            step.After.Files.Where(each => IsIn("mirror/")(each.Key)).ToDictionary());
    }

    /// <summary>Gives <c>convert</c> a document, its input or a link to other images as its output.</summary>
    public async Task ConvertAsync()
    {
        foreach (var file in (string[])["converted/in/sub/a.png", "outside/a.png"]) Write(file);
        var document = world.Disk.Write("outside/report.doc", BitConverter.GetBytes(_images++));
        Directory.CreateDirectory(world.Disk["converted/out"]);
        Link("converted/out/sub", "../../outside");
        var (input, image) = (world.Disk["converted/in"], world.Disk["converted/in/sub/a.png"]);
        string[][] mistakes =
            [[image, document], [image, document, "--format", "png"], [input, input], [input, input + "/../out"]];
        var arguments = mistakes[random.Next(mistakes.Length)];
        Assert.False((await runner.RunAsync(["convert", .. arguments, "--width", "4"], _ => false)).IsDone);
    }

    public void ChangePhotos()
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

    /// <summary>Returns a new image. Some are too large for a row of the store's database.</summary>
    public byte[] CreateImage()
    {
        using var image = new MagickImage(MagickColors.Teal, 8, 8);
        return [
            .. image.ToByteArray(MagickFormat.Png), .. new byte[random.Next(2) * 70_000],
            .. BitConverter.GetBytes(_images++)];
    }

    private void Write(string file) => world.Disk.Write(file, CreateImage());

    private void Link(string link, string target)
    {
        if (!Path.Exists(world.Disk[link])) File.CreateSymbolicLink(world.Disk[link], target);
    }

    private string Pick(string[] choices) => choices[random.Next(choices.Length)];
}
