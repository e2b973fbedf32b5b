using Millrace.Originals;
using static Millrace.Core.Tests.Originals.LibraryHarness;

namespace Millrace.Core.Tests.Originals;

/// <summary>Tests a single server, whose store shares its wrong clock.</summary>
public sealed class WrongClockTests
{
    private readonly LibraryHarness _harness = new();

    [Fact]
    public async Task StoredBytes_AfterAnUploadAYearAhead_FollowTheNextWrites()
    {
        await StoreDailyAsync(10);
        await _harness.WithWrongClockAsync(365, () => PutAsync(_harness.Open(), "a", Fill(0, 30)));

        await StoreDailyAsync(20, 5, 7);

        Assert.Equal([10, 30, 20, 7, 7], await ReadPeaksAsync(5));
    }

    [Fact]
    public async Task StoredBytes_AfterAnUploadAYearAhead_AreCorrectedByTheSweep()
    {
        await StoreDailyAsync(10);
        await _harness.WithWrongClockAsync(365, () => PutAsync(_harness.Open(), "a", Fill(0, 30)));

        for (var i = 0; i < 2; i++) await _harness.CollectAllAsync();

        Assert.Equal([10, 30, 30], await ReadPeaksAsync(3));
        Assert.Equal(1, _harness.Count("/contents/"));
    }

    [Fact]
    public async Task StoredBytes_AfterAnUploadAYearBehind_KeepTheirHistory()
    {
        await StoreDailyAsync(10, 20, 30);
        await _harness.WithWrongClockAsync(-365, () => PutAsync(_harness.Open(), "a", Fill(0, 5)));

        await StoreDailyAsync(7);

        Assert.Equal([10, 20, 30, 7], await ReadPeaksAsync(4));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(9)]
    public async Task Moves_AfterWritesAYearAhead_AreDelayedOnlyForSeconds(int writes)
    {
        var limited = Trashing with { Garbage = Limit with { BytesMax = 250_000 } };
        await _harness.WithWrongClockAsync(365, async () =>
        {
            for (var i = 0; i < writes; i++) await PutAsync(_harness.Open(), "0", Fill(i, 100_000));
        });

        for (var i = 0; i < 9; i++)
        {
            _harness.Time.Advance(TimeSpan.FromSeconds(4));
            var library = _harness.Open();
            var source = (await library.FindAsync(Tenant, $"{i}", Cancel))!;
            var move = OriginalUpload.From(source, $"{i + 1}", await library.ReadAsync(Tenant, source, Cancel));
            var result = await library.PutAsync(Tenant, move with { MovedFrom = source }, limited, Cancel);
            Assert.Equal(WriteStatus.Written, result.Status);
        }
        Assert.InRange(_harness.Count("/contents/"), 1, 4);
    }

    [Fact]
    public async Task Trash_AfterAReplacementAYearAhead_KeepsItsAllowance()
    {
        for (var i = 0; i < 5; i++) await PutAsync(_harness.Open(), $"{i}", Fill(i, 10 * MiB));
        for (var i = 0; i < 4; i++) await _harness.TrashAsync($"{i}");
        await PutAsync(_harness.Open(), "small", "1");

        await _harness.WithWrongClockAsync(365, () => PutAsync(_harness.Open(), "small", "2", Trashing));
        await PutAsync(_harness.Open(), "small", "3", Trashing);

        Assert.Equal([50 * MiB, (10 * MiB) + 1], await ReadPeaksAsync(2));
    }

    // Replaces the only original once a day.
    private async Task StoreDailyAsync(params int[] sizes)
    {
        foreach (var size in sizes)
        {
            await PutAsync(_harness.Open(), "a", Fill(0, size));
            _harness.Time.Advance(TimeSpan.FromDays(1));
        }
    }

    private async Task<IEnumerable<long>> ReadPeaksAsync(int days)
    {
        var stored = await _harness.ReadBytesAsync();
        return Enumerable.Range(0, days).Select(day => stored.GetPeak(new DateOnly(2026, 3, 1).AddDays(day)));
    }
}
