using CsCheck;
using Millrace.Core.Identity;

namespace Millrace.Core.Tests.Identity;

public sealed class IdentityPagesTests
{
    [Fact]
    public void Split_WhenPageIsSmall_ReturnsSamePage() => IdentityGen.Page.Sample(page =>
        Assert.Same(page, Assert.Single(IdentityPages.Split(page))), iter: 100);

    [Fact]
    public void Split_WithManyEntries_ReportsCompleteRevisionOfEachPart()
    {
        var page = CreatePage([.. Enumerable.Range(1, 2_500).Select(revision => Tenant(revision, extras: null))]);

        var pieces = IdentityPages.Split(page).ToList();

        Assert.Equal([1_000, 1_000, 500], pieces.Select(piece => piece.Entries.Count));
        Assert.Equal([1_000L, 2_000L, 2_500L], pieces.Select(piece => piece.Reaches));
        Assert.Equal([false, false, true], pieces.Select(piece => piece.IsLast));
        Assert.Equal(page.Entries, pieces.SelectMany(piece => piece.Entries));
    }

    [Fact]
    public void Split_WhenRevisionSpansTwoParts_FirstPartReachesPreviousRevision()
    {
        var page = CreatePage([.. Enumerable.Repeat(Tenant(5, extras: null), 1_200)]);

        var pieces = IdentityPages.Split(page).ToList();

        Assert.Equal([4L, 5L], pieces.Select(piece => piece.Reaches));
    }

    [Fact]
    public void Split_WithLargeEntries_KeepsEachPartReadable()
    {
        var presets = Enumerable.Range(0, 100).ToDictionary(index => "p" + index, _ => new string('\u0001', 10_000));
        var extras = new TenantExtras { Presets = presets };
        var page = CreatePage([.. Enumerable.Range(1, 5).Select(revision => Tenant(revision, extras))]);

        var pieces = IdentityPages.Split(page).ToList();

        Assert.Equal([2, 2, 1], pieces.Select(piece => piece.Entries.Count));
        Assert.All(
            pieces, piece => Assert.Null(IdentitySerializer.ReadPage(IdentitySerializer.Write(piece)).Error));
    }

    private static TenantEntry Tenant(long revision, TenantExtras? extras) =>
        new() { Revision = revision, Tenant = "t", State = TenantState.Active, Plan = "p", Extras = extras };

    private static IdentityPage CreatePage(IReadOnlyList<IdentityEntry> entries) => new()
    {
        Entries = entries,
        Reaches = entries[^1].Revision,
        Head = entries[^1].Revision,
        At = DateTimeOffset.UnixEpoch,
        LiveEdges = 1,
    };
}
