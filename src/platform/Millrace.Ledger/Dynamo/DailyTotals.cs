using System.Runtime.CompilerServices;
using System.Security.Cryptography;
using Amazon.DynamoDBv2.Model;
using Millrace.Core.Usage;

namespace Millrace.Ledger.Dynamo;

/// <summary>
/// Maintains and reads the daily totals in the tenant index. A late row is never missed: an update advances the
/// watermark before it reads rows, and a writer reads the watermark after it has stored rows. So either the update sees
/// the row, or the writer resets the index item, which discards the totals and fails the update's conditional write.
/// </summary>
/// <remarks>
/// The totals cost one read of every row, one query per batch, and one query and one write per active tenant and hour.
/// </remarks>
internal sealed class DailyTotals(
    DynamoReader reader, DynamoWriter writer, CheckpointArchive archive, DynamoLedgerOptions options)
{
    private const int HoursPerDay = 24;
    private const int TokenLength = 16;

    // How long after its end an hour is added to the totals. Rows that arrive within this time invalidate nothing.
    private static readonly TimeSpan Delay = TimeSpan.FromMinutes(10);

    /// <summary>Returns each day's stored totals plus the rows that the totals do not cover.</summary>
    public async IAsyncEnumerable<UsageSum> ReadAsync(
        string tenant, MinuteRange days, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        foreach (var day in days.SplitByDay())
        {
            if (await reader.FindIndexItemAsync(tenant, day.From, cancellationToken) is not { } item) continue;
            var stored = DynamoItems.ToTotals(item, day.From);
            foreach (var sum in (await ExtendAsync(stored, day.Until, cancellationToken)).Sums) yield return sum;
        }
    }

    /// <summary>
    /// Runs the current hour's update for each index shard that no other process has claimed. The process that claims
    /// the first shard also archives checkpoints.
    /// </summary>
    /// <exception cref="UsageLedgerException">A request failed. A later update completes the shard.</exception>
    public async Task UpdateAsync(DateTimeOffset now, CancellationToken cancellationToken)
    {
        var hour = UsagePeriods.Floor(now - Delay, TimeSpan.FromHours(1));
        for (var shard = 0; shard < DynamoItems.TenantShards; shard++)
        {
            if (!await TryAdvanceWatermarkAsync(shard, MinuteRange.ToMinuteNumber(hour), cancellationToken)) continue;
            await UpdateShardAsync(shard, hour, cancellationToken);
            if (shard == 0) await archive.MoveEndedAsync(MinuteRange.ToMinuteNumber(hour), cancellationToken);
        }
    }

    // Today and yesterday are updated every hour. Each older day is checked once a day, in case it has no valid totals.
    private static IEnumerable<MinuteRange> SelectDays(DateTimeOffset hour)
    {
        var until = MinuteRange.ToMinuteNumber(hour);
        var today = until / MinuteRange.Day;
        return Enumerable.Range(0, MinuteRange.DaysMax).Select(age => today - age)
            .Where(day => day >= today - 1 || day % HoursPerDay == hour.Hour)
            .Select(day => new MinuteRange(day * MinuteRange.Day, Math.Min((day + 1) * MinuteRange.Day, until)));
    }

    private Task<bool> TryAdvanceWatermarkAsync(int shard, long until, CancellationToken cancellationToken)
    {
        var item = DynamoItems.ToWatermarkItem(shard, until);
        var request = new PutItemRequest(options.Table, item)
        {
            ConditionExpression = $"attribute_not_exists(pk) OR {DynamoItems.Until} < :until",
            ExpressionAttributeValues = new() { [":until"] = item[DynamoItems.Until] },
        };
        return writer.TryPutAsync("advance a watermark", () => request, cancellationToken);
    }

    private async Task UpdateShardAsync(int shard, DateTimeOffset hour, CancellationToken cancellationToken)
    {
        foreach (var day in SelectDays(hour))
        {
            await foreach (var item in reader.ListIndexAsync(day.From, shard, cancellationToken))
            {
                var stored = DynamoItems.ToTotals(item, day.From);
                if (stored.Until < day.Until) await UpdateItemAsync(item, stored, day.Until, cancellationToken);
            }
        }
    }

    private async Task UpdateItemAsync(
        Dictionary<string, AttributeValue> item, DayTotals stored, long until, CancellationToken cancellationToken)
    {
        if (!item.ContainsKey(DynamoItems.Token))
            await writer.TryPutAsync("prepare daily totals", AssignToken, cancellationToken);
        var totals = await ExtendAsync(stored, until, cancellationToken);
        if (totals.Sums.Count == 0) return;
        var request = new PutItemRequest(options.Table, DynamoItems.WithTotals(item, totals))
        {
            ConditionExpression = $"{DynamoItems.Token} = :token",
            ExpressionAttributeValues = new() { [":token"] = item[DynamoItems.Token] },
        };
        await writer.TryPutAsync("store daily totals", () => request, cancellationToken);

        // Each attempt has its own token, so that a delayed attempt cannot restore the token after a reset.
        PutItemRequest AssignToken()
        {
            item[DynamoItems.Token] = new AttributeValue { S = RandomNumberGenerator.GetHexString(TokenLength) };
            return new PutItemRequest(options.Table, item);
        }
    }

    private async Task<DayTotals> ExtendAsync(DayTotals totals, long until, CancellationToken cancellationToken)
    {
        if (totals.Until >= until) return totals;
        var rows = reader.ReadDayAsync(totals.Tenant, new(totals.Until, until), isBeginning: false, cancellationToken);
        var sums = UsagePeriods.SumByDayAsync(totals.Sums.ToAsyncEnumerable().Concat(rows.Select(row => row.Sum)));
        return totals with { Until = until, Sums = await sums.ToListAsync(cancellationToken) };
    }
}
