using Microsoft.Extensions.Time.Testing;
using Millrace.Core.Tickets;
using Millrace.Metering.Journal;
using Millrace.Testing;

namespace Millrace.Metering.Tests.Journal;

public sealed class UsageJournalTests
{
    [Fact]
    public void Record_FromManyThreads_WritesAllRecordsAcrossFiles()
    {
        using var folder = new TemporaryDirectory();
        var made = Enumerable.Range(0, 2_000).Select(_ => Recorder.CreateRecord("t", Recorder.Noon)).ToList();
        using (var recorder = new Recorder(folder.Path, null, null))
        {
            var journal = recorder.Pipeline.Journal;
            foreach (var some in made.Chunk(100))
            {
                Parallel.ForEach(some, new ParallelOptions { MaxDegreeOfParallelism = 4 },
                    record => Assert.True(journal.Record(record)));
                JournalThread.RunOnce(journal);
            }
            Assert.Null(journal.DiskError);
            File.Create(Path.Combine(journal.Epoch.Path, "._1" + JournalFile.Extension)).Dispose();
            Assert.True(journal.Epoch.GetFileNumbers().Count > 8);
        }

        var (entries, cut) = RecoverEntries(folder.Path);

        Assert.Equal(0, cut);
        Assert.Equal(Enumerable.Range(1, 2_000), entries.Select(entry => (int)entry.Sequence));
        Assert.Equal(made.ToHashSet(), entries.Select(entry => entry.Record).ToHashSet());
    }

    [Theory]
    [InlineData(1)]
    [InlineData(40)]
    public void Recover_WhenTheTailIsTorn_TruncatesItAndKeepsCompleteRecords(int bytesMissing)
    {
        using var folder = new TemporaryDirectory();
        using (var recorder = new Recorder(folder.Path, null, null)) recorder.Record(10);
        var file = Directory.EnumerateFiles(folder.Path, "*.journal", SearchOption.AllDirectories).Min()!;
        var bytes = File.ReadAllBytes(file);
        var end = bytes.AsSpan().LastIndexOfAnyExcept((byte)0) + 1;
        bytes.AsSpan(end - bytesMissing, bytesMissing).Clear();
        File.WriteAllBytes(file, bytes);

        var (entries, cut) = RecoverEntries(folder.Path);

        Assert.Equal(9, entries.Count);
        Assert.True(cut > 0);
        Assert.Equal(0, RecoverEntries(folder.Path).Cut);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(200)]
    public void Recover_WhenTheHeaderOrAnEarlyRecordIsDamaged_KeepsTheFile(int offset)
    {
        using var folder = new TemporaryDirectory();
        using (var recorder = new Recorder(folder.Path, null, null)) recorder.Record(10);
        var file = Directory.EnumerateFiles(folder.Path, "*.journal", SearchOption.AllDirectories).Min()!;
        var bytes = File.ReadAllBytes(file);
        bytes[offset] ^= 0xFF;
        File.WriteAllBytes(file, bytes);

        Assert.InRange(RecoverEntries(folder.Path).Entries.Count, 0, 9);

        var kept = Directory.GetFiles(Path.Combine(folder.Path, Recorder.Name), "*.damaged");
        Assert.Contains(kept, path => File.ReadAllBytes(path).AsSpan().SequenceEqual(bytes));
    }

    [Fact]
    public void Record_WhenTheClockIsSetBack_StaysMonotonicAndStoresTheShift()
    {
        using var folder = new TemporaryDirectory();
        using (var recorder = new Recorder(folder.Path, null, null))
        {
            var journal = recorder.Pipeline.Journal;
            journal.Record(Recorder.CreateRecord("t", Recorder.Noon.AddMinutes(5)));
            journal.Record(Recorder.CreateRecord("t", Recorder.Noon.AddMinutes(-55)));
            journal.Record(Recorder.CreateRecord("t", Recorder.Noon.AddMinutes(-55), Lane.Bulk));
            journal.Record(Recorder.CreateRecord("t", Recorder.Noon.AddMinutes(6)));
        }

        var (entries, _) = RecoverEntries(folder.Path);

        Assert.Equal([5, 5, -55, 6], entries.Select(entry => (int)(entry.Record.At - Recorder.Noon).TotalMinutes));
        Assert.Equal([0, 3_600_000L, 0, 0], entries.Select(entry => entry.ShiftMilliseconds));
    }

    [Fact]
    public void GetProgress_PreventsLaterRecordsFromHavingAnEarlierTime()
    {
        using var folder = new TemporaryDirectory();
        var time = new FakeTimeProvider(Recorder.Noon);
        using var recorder = new Recorder(folder.Path, null, null, time);
        var answeredAt = time.GetUtcNow();
        time.Advance(TimeSpan.FromSeconds(3));

        var (written, reaches) = recorder.Pipeline.Journal.GetProgress();
        recorder.Pipeline.Journal.Record(Recorder.CreateRecord("t", answeredAt));

        Assert.Equal((0, Recorder.Noon.AddSeconds(3)), (written, reaches));
        Assert.Equal(reaches, RecoverEntries(recorder.Pipeline.Journal.Epoch).Entries.Single().Record.At);
    }

    [Fact]
    public async Task Record_WhileAnotherWriteIsBlocked_BuffersAndWritesLater()
    {
        using var folder = new TemporaryDirectory();
        var time = new BlockingTimeProvider(Recorder.Noon);
        using var recorder = new Recorder(folder.Path, null, null, time);
        var journal = recorder.Pipeline.Journal;
        time.BlockNextCall();
        // Blocking GetProgress holds the journal lock, like a write that is waiting for the disk.
        var hanging = Task.Run(journal.GetProgress, Cancel);
        await time.Blocked.WaitAsync(Cancel);

        var taken = await RunWhileBlockedAsync(time, () => journal.Record(Recorder.CreateRecord("t", Recorder.Noon)));
        var (held, trouble) = (journal.BufferedCount, journal.DiskError);
        time.Release();
        await hanging;
        JournalThread.RunOnce(journal);

        Assert.True(taken);
        Assert.Equal((1, "the disk is not responding."), (held, trouble));
        Assert.Equal((0, null, 1), (journal.BufferedCount, journal.DiskError, journal.Written));
    }

    [Fact]
    public async Task Stop_WhileTheDiskHangs_DoesNotBlock()
    {
        using var folder = new TemporaryDirectory();
        var time = new BlockingTimeProvider(Recorder.Noon);
        using var recorder = new Recorder(folder.Path, null, null, time);
        var journal = recorder.Pipeline.Journal;
        journal.Record(Recorder.CreateRecord("t", Recorder.Noon));
        time.BlockNextCall();
        var hanging = Task.Run(journal.GetProgress, Cancel);
        await time.Blocked.WaitAsync(Cancel);

        await RunWhileBlockedAsync(time, () =>
        {
            recorder.Pipeline.StopAsync(Cancel).GetAwaiter().GetResult();
            return true;
        });
        time.Release();
        await hanging;

        Assert.Single(RecoverEntries(journal.Epoch).Entries);
    }

    [Fact]
    public void RemoveThrough_WhenAFilesLastRecordIsStillNeeded_KeepsTheFile()
    {
        using var folder = new TemporaryDirectory();
        using var recorder = new Recorder(folder.Path, null, null);
        var epoch = recorder.Pipeline.Journal.Epoch;
        while (epoch.GetFileNumbers() is not [_, _, _, ..])
        {
            recorder.Record(50);
            JournalThread.RunOnce(recorder.Pipeline.Journal);
        }
        var files = epoch.GetFileNumbers();
        var last = epoch.GetFirstSequence(files[1])!.Value - 1;

        Assert.False(epoch.RemoveThrough(last - 1));
        Assert.Equal(files, epoch.GetFileNumbers());
        Assert.True(epoch.RemoveThrough(last));
        Assert.Equal(files.Skip(1), epoch.GetFileNumbers());
    }

    [Fact]
    public void Record_LeavesTheLastByteOfEachPageUnused()
    {
        using var folder = new TemporaryDirectory();
        using (var recorder = new Recorder(folder.Path, null, null)) recorder.Record(2_000);

        var files = Directory.EnumerateFiles(folder.Path, "*.journal", SearchOption.AllDirectories)
            .Select(File.ReadAllBytes).ToList();

        Assert.True(files.Sum(bytes => bytes.Length) > 30 * JournalFile.PageBytes);
        Assert.All(files, bytes => Assert.All(
            bytes.Chunk(JournalFile.PageBytes).Where(page => page.Length == JournalFile.PageBytes),
            page => Assert.Equal(0, page[^1])));
        Assert.Equal(2_000, RecoverEntries(folder.Path).Entries.Count);
    }

    [Fact]
    public void RejectionReason_WhenTheJournalIsFull_NamesTheSetting()
    {
        using var folder = new TemporaryDirectory();
        using var recorder = new Recorder(
            folder.Path, null, null, set: options => options with { JournalBytesMax = 64 * 1024 });
        var journal = recorder.Pipeline.Journal;
        var count = 0;
        while (journal.RejectionReason is null)
        {
            recorder.Record(100);
            JournalThread.RunOnce(journal);
            Assert.True(++count < 10_000);
        }

        Assert.Contains("JournalBytesMax", journal.RejectionReason, StringComparison.Ordinal);
        recorder.Record(1);
    }

    [Fact]
    public void NewEpoch_WhenTheClockIsBehindThePreviousEpoch_StillIncreases()
    {
        using var folder = new TemporaryDirectory();
        long first;
        using (var recorder = new Recorder(folder.Path, null, null))
            first = recorder.Pipeline.Journal.Epoch.Name.Epoch;

        using var second = new Recorder(folder.Path, null, null, new FakeTimeProvider(Recorder.Noon.AddHours(-1)));

        Assert.Equal(first + 1, second.Pipeline.Journal.Epoch.Name.Epoch);
    }

    [Fact]
    public void Open_WhenTheDirectoryIsLocked_NamesTheSetting()
    {
        using var folder = new TemporaryDirectory();
        using var recorder = new Recorder(folder.Path, null, null);

        var refusal = Assert.Throws<IOException>(() => new Recorder(folder.Path, null, null));

        Assert.Contains("Metering:Recorder", refusal.Message, StringComparison.Ordinal);
    }

    // If the action blocks on the simulated disk, releases it after a timeout and fails the test.
    private static async Task<T> RunWhileBlockedAsync<T>(BlockingTimeProvider time, Func<T> act)
    {
        try
        {
            return await Task.Run(act, Cancel).WaitAsync(TimeSpan.FromSeconds(30), Cancel);
        }
        catch (TimeoutException)
        {
            time.Release();
            throw;
        }
    }

    private static (List<JournalEntry> Entries, long Cut) RecoverEntries(string folder) =>
        RecoverEntries(EpochDirectory.ListAll(Path.Combine(folder, Recorder.Name)).Single());

    private static (List<JournalEntry> Entries, long Cut) RecoverEntries(EpochDirectory epoch)
    {
        var (last, cut) = epoch.Recover();
        var entries = new List<JournalEntry>();
        new JournalReader(epoch, (from, to) => Assert.Fail($"Records {from} to {to} were lost."))
            .Read(1, last, (sequence, payload) => entries.Add(JournalFrame.Read(sequence, payload)));
        return (entries, cut);
    }
}
