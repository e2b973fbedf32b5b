using System.Globalization;
using Millrace.Engines;
using Millrace.Testing;
using Millrace.Victim.Caches;

namespace Millrace.Edge.Tests.Delivery;

/// <summary>
/// Runs the image cache in a child process and checks that stored entries survive kills and a full disk.
/// </summary>
public sealed class ImageCacheKillTests : IDisposable
{
    private const int Kills = 12;
    private const int NumbersEach = 10_000;

    private readonly string _folder = Directory.CreateTempSubdirectory("millrace-pictures-").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public async Task Store_WhenKilledAtAnyTime_LosesNothingAndLeavesNoPartialFiles()
    {
        var (chance, kept) = (new Random(20261221), new List<int>());
        for (var kill = 0; kill < Kills; kill++)
            kept.AddRange(await RunUntilKilledAsync(kill * NumbersEach, chance.Next(1, 200)));

        using var pictures = new NumberedImageCache(NumberedImageCache.CreateOptions(_folder));
        Assert.Equal(0, await pictures.Cache.PurgeAsync("nobody", null, null));

        // HasAsync also compares the content of each image byte for byte.
        foreach (var number in kept) Assert.True(await pictures.HasAsync(number), $"Image {number} was lost.");
        Assert.DoesNotContain(
            Directory.GetFiles(_folder, "*", SearchOption.AllDirectories),
            file => file.EndsWith(".new", StringComparison.Ordinal));
        Assert.InRange(kept.Count, Kills, int.MaxValue);
    }

    [Fact]
    public async Task Store_WhenDiskIsTemporarilyFull_KeepsServingAndLogsOnce()
    {
        await using var victim = Start("full", 0);
        var lines = new List<string>();
        while (await victim.ReadLineAsync() is { } line)
        {
            if (line == "done") break;
            lines.Add(line);
        }
        victim.Kill();
        await victim.WaitForExitAsync();

        Assert.Equal(
            ["full True False", "lifted True True", "logged 3104", "logged 3105"],
            lines.Order(StringComparer.Ordinal));
    }

    // The child process keeps writing after the line that triggers the kill, so the kill hits an arbitrary point.
    private async Task<List<int>> RunUntilKilledAsync(int first, int linesUntilKill)
    {
        await using var victim = Start("keep", first);
        var kept = new List<int>();
        while (await victim.ReadLineAsync() is { } line)
        {
            kept.Add(int.Parse(line, CultureInfo.InvariantCulture));
            if (kept.Count == linesUntilKill) victim.Kill();
        }
        return kept;
    }

    private ChildProcess Start(string what, int first) =>
        new("dotnet", TestFiles.Victim, "cache", what, _folder, first.ToString(CultureInfo.InvariantCulture));
}
