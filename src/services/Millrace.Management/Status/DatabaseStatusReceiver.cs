using System.Text.Json;
using Microsoft.EntityFrameworkCore;
using Millrace.Core.Identity;
using Millrace.Core.Status;
using Millrace.Management.Regions;
using Millrace.Management.Store;

namespace Millrace.Management.Status;

/// <summary>Stores status reports in the database, so that every replica can build the overview.</summary>
internal sealed class DatabaseStatusReceiver(DatabaseConnector database, TimeProvider time) : IStatusReceiver
{
    private static readonly TimeSpan ReportRetention = TimeSpan.FromHours(2);
    private static readonly TimeSpan HourRetention = RegionReports.LongestWindow + TimeSpan.FromDays(1);

    public async ValueTask<IReadOnlyList<QuarantineRelease>> ReportAsync(
        IdentityReader reader, EdgeReport report, CancellationToken cancellationToken)
    {
        try
        {
            return await database.ReadAsync(async db =>
            {
                var region = (await RegionMap.ReadAsync(db, cancellationToken)).Assign(reader.Region) ?? "";
                await using var transaction = await db.Database.BeginTransactionAsync(cancellationToken);
                await WriteAsync(db, region, reader, report, cancellationToken);
                await transaction.CommitAsync(cancellationToken);
                await DeleteExpiredAsync(db, region, cancellationToken);
                return await FindReleasesAsync(db, region, report, cancellationToken);
            });
        }
        catch (ManagementStoreException exception)
        {
            throw new IdentityFeedException(exception.Message, exception);
        }
    }

    // The counts are totals rather than increments, so a repeated report changes nothing.
    private async Task WriteAsync(
        ManagementDb db, string region, IdentityReader reader, EdgeReport report, CancellationToken cancellationToken)
    {
        var json = JsonSerializer.Serialize(report, StatusProtocol.ReportType);
        await db.Database.ExecuteSqlAsync(
            $"""
             INSERT INTO edge_reports ("Region", "Edge", "SeenAt", "IsFinal", "Report")
             VALUES ({region}, {reader.Id}, {time.GetUtcNow().ToUnixTimeMilliseconds()}, {reader.IsLeaving}, {json})
             ON CONFLICT ("Region", "Edge") DO UPDATE
             SET "SeenAt" = excluded."SeenAt", "IsFinal" = excluded."IsFinal", "Report" = excluded."Report"
             WHERE NOT edge_reports."IsFinal"
             """,
            cancellationToken);
        foreach (var (at, (good, bad, shed)) in report.Traffic.Hours)
        {
            await db.Database.ExecuteSqlAsync(
                $"""
                 INSERT INTO edge_hours ("Region", "At", "Edge", "Good", "Bad", "Shed")
                 VALUES ({region}, {at.ToUnixTimeMilliseconds()}, {reader.Id}, {good}, {bad}, {shed})
                 ON CONFLICT ("Region", "At", "Edge") DO UPDATE
                 SET "Good" = excluded."Good", "Bad" = excluded."Bad", "Shed" = excluded."Shed"
                 """,
                cancellationToken);
        }
    }

    // Only a region's own reports delete its rows, so the last report of a silent region remains.
    private async Task DeleteExpiredAsync(ManagementDb db, string region, CancellationToken cancellationToken)
    {
        var now = time.GetUtcNow();
        var (oldestReport, oldestHour) = (now - ReportRetention, now - HourRetention);
        await db.EdgeReports.Where(row => row.Region == region && row.SeenAt < oldestReport)
            .ExecuteDeleteAsync(cancellationToken);
        await db.EdgeHours.Where(row => row.Region == region && row.At < oldestHour)
            .ExecuteDeleteAsync(cancellationToken);
    }

    private static async Task<List<QuarantineRelease>> FindReleasesAsync(
        ManagementDb db, string region, EdgeReport report, CancellationToken cancellationToken)
    {
        if (report.Quarantined.Count == 0) return [];
        var rows = await db.QuarantineReleases.AsNoTracking().Where(row => row.Region == region)
            .ToListAsync(cancellationToken);
        return
        [
            .. rows.Where(row => report.Quarantined.Any(image => QuarantineRepository.Covers(row, image)))
                .Select(row => new QuarantineRelease(row.Fingerprint, row.LastAt, row.Actor)),
        ];
    }
}
