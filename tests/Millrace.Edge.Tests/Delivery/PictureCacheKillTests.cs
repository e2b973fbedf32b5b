using System.Diagnostics;
using System.Globalization;
using Millrace.Edge.Victim;

namespace Millrace.Edge.Tests.Delivery;

/// <summary>Another process keeps pictures; what it has kept is there, whatever becomes of it.</summary>
public sealed class PictureCacheKillTests : IDisposable
{
    private const int Kills = 12;
    private const int NumbersEach = 10_000;
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    private static readonly string Victim = Path.Combine(
        AppContext.BaseDirectory.Replace("Edge.Tests", "Edge.Victim", StringComparison.Ordinal),
        "Millrace.Edge.Victim.dll");

    private readonly string _folder = Directory.CreateTempSubdirectory("millrace-pictures-").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public async Task Keep_WhenKilledAtAnyMoment_LosesNothingAndHasNothingHalf()
    {
        var (chance, kept) = (new Random(20261221), new List<int>());
        for (var kill = 0; kill < Kills; kill++)
            kept.AddRange(await LiveAsync(kill * NumbersEach, chance.Next(1, 200)));

        using var pictures = new SomePictures(SomePictures.In(_folder));
        Assert.Equal(0, await pictures.Cache.PurgeAsync("nobody", null, null));

        // One that is found is compared, byte by byte.
        foreach (var number in kept) Assert.True(await pictures.HasAsync(number), $"Picture {number} is lost.");
        Assert.DoesNotContain(
            Directory.GetFiles(_folder, "*", SearchOption.AllDirectories),
            file => file.EndsWith(".new", StringComparison.Ordinal));
        Assert.InRange(kept.Count, Kills, int.MaxValue);
    }

    [Fact]
    public async Task Keep_WhenTheDiskIsFullForAWhile_ServesOnAndTellsOnce()
    {
        using var victim = Start("full", 0);
        var lines = new List<string>();
        await foreach (var line in LinesAsync(victim))
        {
            if (line == "done") break;
            lines.Add(line);
        }
        victim.Kill();
        await victim.WaitForExitAsync(TestContext.Current.CancellationToken);

        Assert.Equal(
            ["full True False", "lifted True True", "told 3104", "told 3105"], lines.Order(StringComparer.Ordinal));
    }

    // The kill follows the line that was heard at some distance, as the victim goes on: it hits any instant.
    private async Task<List<int>> LiveAsync(int first, int linesUntilKill)
    {
        using var victim = Start("keep", first);
        var kept = new List<int>();
        await foreach (var line in LinesAsync(victim))
        {
            kept.Add(int.Parse(line, CultureInfo.InvariantCulture));
            if (kept.Count == linesUntilKill) victim.Kill();
        }
        await victim.WaitForExitAsync(TestContext.Current.CancellationToken);
        return kept;
    }

    private static async IAsyncEnumerable<string> LinesAsync(Process victim)
    {
        using var deadline = new CancellationTokenSource(Patience, TimeProvider.System);
        while (await victim.StandardOutput.ReadLineAsync(deadline.Token) is { } line) yield return line;
    }

    private Process Start(string what, int first)
    {
        var start = new ProcessStartInfo("dotnet") { RedirectStandardInput = true, RedirectStandardOutput = true };
        start.ArgumentList.Add(Victim);
        start.ArgumentList.Add(what);
        start.ArgumentList.Add(_folder);
        start.ArgumentList.Add(first.ToString(CultureInfo.InvariantCulture));
        return Process.Start(start)!;
    }
}
