using System.Globalization;
using Microsoft.Extensions.Time.Testing;
using Millrace.Contracts.Objects;
using Millrace.Core.Objects;
using Millrace.Engines;
using Millrace.Storage.Files;

namespace Millrace.Storage.Tests.Files;

/// <summary>
/// Kills a process that uses the store at random times and verifies that no acknowledged object is lost.
/// </summary>
public sealed class FileKillTests
{
    private const int Kills = 15;
    private const int LinesMax = 120;
    private const int NumbersEach = 10_000;

    [Fact]
    public async Task Store_WhenProcessIsKilled_KeepsAcknowledgedAndNoPartialObjects()
    {
        using var folder = new StoreDirectory();
        var store = folder.Open();
        var (random, acknowledged) = (new Random(7), 0);
        List<string> last = [];
        for (var kill = 0; kill < Kills; kill++)
        {
            var heard = await RunAndKillAsync(folder, kill, random.Next(1, LinesMax));
            acknowledged += heard.Count(line => line[0] == '+');
            await VerifyAsync(store, $"life-{kill}/", heard);
            last = heard;
        }

        Assert.InRange(acknowledged, Kills, int.MaxValue);

        // The sweep must remove only the orphaned files of the killed processes.
        folder.Time = new FakeTimeProvider(TimeProvider.System.GetUtcNow().AddDays(1));
        Assert.InRange((await folder.Open().SweepAsync(CancellationToken.None)).SetAside, 0, Kills * 4);
        await VerifyAsync(store, $"life-{Kills - 1}/", last);
    }

    // The process keeps running while the test reads its output, so the kill can land at any instruction.
    private static async Task<List<string>> RunAndKillAsync(StoreDirectory folder, int life, int lines)
    {
        await using var victim = new ChildProcess(folder.CreateStartInfo());
        await victim.WriteLineAsync(FormattableString.Invariant($"live life-{life} {life * NumbersEach}"));
        var heard = new List<string>();
        while (heard.Count < lines)
        {
            var line = await victim.ReadLineAsync();
            Assert.True(line is not null, victim.Errors);
            heard.Add(line);
        }
        victim.Kill();
        while (await victim.ReadLineAsync() is { } line) heard.Add(line);
        return heard;
    }

    private static async Task VerifyAsync(FileObjectStore store, string prefix, List<string> heard)
    {
        var steps = heard.Select(line => line.Split(' ')).ToLookup(words => words[1], words => words[0][0]);
        var keys = await store.KeysAsync(prefix);
        var found = keys.ToDictionary(key => key[(key.LastIndexOf('/') + 1)..]);
        foreach (var (number, key) in found)
        {
            Assert.True(steps.Contains(number), $"{key} exists but was never created.");
            Assert.False(steps[number].Contains('-'), $"{key} still exists after it was deleted.");
            Assert.StartsWith(key, await store.GetAsync(key), StringComparison.Ordinal);
            var length = int.Parse(number, CultureInfo.InvariantCulture) % 5 * 100_000 + key.Length;
            Assert.Equal(length, (await store.HeadAsync(ObjectKey.Parse(key), CancellationToken.None))!.Value.Length);
        }
        foreach (var number in steps.Where(one => one.Contains('+') && !one.Contains('b')))
            Assert.True(found.ContainsKey(number.Key), $"Acknowledged object {prefix}{number.Key} was lost.");
    }
}
