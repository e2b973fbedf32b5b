using System.Globalization;
using Millrace.Engines;
using Millrace.Metering.Journal;
using Millrace.Testing;

namespace Millrace.Metering.Tests.Journal;

/// <summary>Verifies that records acknowledged in a child process survive a crash or a full disk.</summary>
public sealed class KillTests
{
    [Theory]
    [InlineData(15)]
    [InlineData(60, Traits = ["Length", "long"])]
    public async Task Record_WhenKilledAtAnyMoment_LosesNothingAndHasNoGaps(int kills)
    {
        using var folder = new TemporaryDirectory();
        var (chance, total, epochs) = (new Random(20261125), 0, new HashSet<long>());
        for (var kill = 0; kill < kills; kill++)
        {
            var acknowledged = await RunUntilKilledAsync(folder.Path, chance.Next(1, 4_000));
            var written = ReadAll(folder.Path, epochs);
            Assert.Empty(acknowledged.Except(written));
            total += acknowledged.Count;
        }
        Assert.Equal(kills, epochs.Count);
        TestContext.Current.SendDiagnosticMessage("{0} records acknowledged in {1} runs", total, kills);
    }

    [Fact]
    public async Task Record_WhenTheDiskIsTemporarilyFull_BuffersThenRejectsThenRecovers()
    {
        using var folder = new TemporaryDirectory();
        await using var victim = new ChildProcess("dotnet", TestFiles.Victim, "journal", "full", folder.Path);
        var (acknowledged, words) = (new HashSet<Guid>(), new List<string>());

        while (await victim.ReadLineAsync() is { } line)
        {
            if (line.StartsWith('+')) acknowledged.Add(Guid.Parse(line.AsSpan(2)));
            else words.Add(line);
            if (line == "done") break;
        }
        victim.Kill();
        await victim.WaitForExitAsync();

        // New work is rejected once half of the 200-record buffer is used. Records of work already in flight are
        // buffered until the buffer is full.
        Assert.Equal(["ready", "kept", "full", "written", "done"], words.Select(word => word.Split(' ')[0]));
        var counts = words[1..4].Select(word => int.Parse(word.Split(' ')[1], CultureInfo.InvariantCulture)).ToList();
        Assert.Equal(counts[0] + 99, counts[1]);
        Assert.Equal(counts[1] + 10, counts[2]);
        Assert.EndsWith(" taking", words[3], StringComparison.Ordinal);
        Assert.Equal(counts[2] + 1, acknowledged.Count);
        Assert.Equal(acknowledged, ReadAll(folder.Path, []).ToHashSet());
    }

    private static async Task<HashSet<Guid>> RunUntilKilledAsync(string folder, int linesUntilKill)
    {
        await using var victim = new ChildProcess("dotnet", TestFiles.Victim, "journal", "record", folder);
        var (acknowledged, lines) = (new HashSet<Guid>(), 0);
        while (await victim.ReadLineAsync() is { } line)
        {
            if (line.StartsWith('+') && line.Length == 34) acknowledged.Add(Guid.Parse(line.AsSpan(2)));
            if (++lines == linesUntilKill) victim.Kill();
        }
        return acknowledged;
    }

    // Reads each epoch as startup recovery would, then deletes the epoch.
    private static List<Guid> ReadAll(string folder, HashSet<long> epochs)
    {
        var ids = new List<Guid>();
        foreach (var epoch in EpochDirectory.ListAll(Path.Combine(folder, "victim")))
        {
            Assert.True(epochs.Count == 0 || epoch.Name.Epoch > epochs.Max());
            epochs.Add(epoch.Name.Epoch);
            var (last, _) = epoch.Recover();
            var next = 1L;
            var reader = new JournalReader(epoch, (from, to) => Assert.Fail($"Records {from} to {to} were lost."));
            reader.Read(1, last, (sequence, payload) =>
            {
                Assert.Equal(next++, sequence);
                ids.Add(JournalFrame.Read(sequence, payload).Record.Id);
            });
            Assert.Equal(last, ids.Count);
            epoch.Remove();
        }
        return ids;
    }
}
