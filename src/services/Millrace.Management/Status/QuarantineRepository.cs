using Microsoft.EntityFrameworkCore;
using Millrace.Core.Status;
using Millrace.Management.Store;

namespace Millrace.Management.Status;

/// <summary>Lists the quarantined images that edges have reported, and stores requests to release them.</summary>
internal sealed class QuarantineRepository(ChangeLog changes, DatabaseConnector database, TimeProvider time)
{
    private const int OperatorLengthMax = 64;

    /// <summary>Checks whether a release applies to an image, which is not the case after another crash.</summary>
    public static bool Covers(QuarantineReleaseRow release, QuarantineReport image) =>
        release.Fingerprint == image.Fingerprint
        && release.LastAt.ToUnixTimeMilliseconds() >= image.LastAt.ToUnixTimeMilliseconds();

    /// <summary>Returns the images that are quarantined in any region, newest first.</summary>
    /// <exception cref="ManagementStoreException">The database operation failed.</exception>
    public Task<List<QuarantinedImage>> ListAsync(CancellationToken cancellationToken) => database.ReadAsync(async db =>
    {
        var releases = await db.QuarantineReleases.AsNoTracking()
            .ToDictionaryAsync(row => (row.Region, row.Fingerprint), cancellationToken);
        return (await FindAsync(db, cancellationToken)).GroupBy(each => each.Image.Fingerprint)
            .Select(same => ToResponse([.. same], same.All(IsReleased))).ToList();

        bool IsReleased(RegionalImage each) =>
            releases.TryGetValue((each.Region, each.Image.Fingerprint), out var row) && Covers(row, each.Image);
    });

    /// <summary>Releases an image in all regions that have quarantined it, when their edges next report.</summary>
    /// <exception cref="ManagementStoreException">The database operation failed.</exception>
    public async Task<Result<QuarantinedImage, ManagementError>> ReleaseAsync(
        string actor, string id, CancellationToken cancellationToken)
    {
        var found = (await database.ReadAsync(db => FindAsync(db, cancellationToken)))
            .FindAll(each => QuarantinedImage.GetId(each.Image.Fingerprint) == id);
        if (found.Count == 0) return ManagementError.NotFound("quarantined image");
        return await changes.RunAsync<QuarantinedImage>(actor, async change =>
        {
            var (fingerprint, now) = (found[0].Image.Fingerprint, change.Now);
            await change.Db.QuarantineReleases.Where(row => row.Fingerprint == fingerprint || row.ExpiresAt < now)
                .ExecuteDeleteAsync(cancellationToken);
            change.Db.QuarantineReleases.AddRange(found.Select(each => new QuarantineReleaseRow
            {
                Region = each.Region,
                Fingerprint = fingerprint,
                LastAt = each.Image.LastAt,
                ExpiresAt = each.Image.ExpiresAt,
                Actor = actor[..Math.Min(actor.Length, OperatorLengthMax)],
            }));
            change.Audit("quarantine.release", "quarantine/" + id, "quarantined", "released");
            return ToResponse(found, isReleasing: true);
        }, cancellationToken);
    }

    // Returns one item per region and fingerprint, newest first. A silent region contributes its last report.
    private async Task<List<RegionalImage>> FindAsync(ManagementDb db, CancellationToken cancellationToken)
    {
        var now = time.GetUtcNow();
        var images =
            from region in await StoredReports.ReadAllAsync(db, cancellationToken)
            from received in region.Reports.Where((each, index) => index == 0 || each.IsCurrent(now))
            from image in received.Report.Quarantined
            where image.ExpiresAt > now
            select new RegionalImage(region.Region, image);
        return
        [
            .. images.OrderByDescending(each => each.Image.LastAt)
                .ThenBy(each => each.Image.Fingerprint, StringComparer.Ordinal)
                .DistinctBy(each => (each.Region, each.Image.Fingerprint)),
        ];
    }

    private static QuarantinedImage ToResponse(List<RegionalImage> same, bool isReleasing) =>
        QuarantinedImage.From(same[0].Image) with
        {
            Regions = [.. same.Select(each => each.Region).Where(name => name != "").Order(StringComparer.Ordinal)],
            Releasing = isReleasing,
        };

    private sealed record RegionalImage(string Region, QuarantineReport Image);
}
