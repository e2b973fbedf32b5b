using System.Data.Common;
using System.Globalization;
using System.Runtime.CompilerServices;
using System.Security.Cryptography;
using System.Text;
using Microsoft.Extensions.Options;
using Millrace.Billing.Periods;
using Millrace.Billing.Sealing;
using Millrace.Billing.Sql;
using Millrace.Core.Objects;
using Millrace.Core.Tickets;
using Millrace.Core.Usage;

namespace Millrace.Billing.Exporting;

/// <summary>
/// What was used by tenant, hour, lane and class, as it was sealed, for whoever bills elsewhere: a row never changes,
/// and what comes late of an hour is further rows. One call at a time.
/// </summary>
/// <remarks>
/// Reading throws <see cref="ObjectStoreException"/> when the store is away, and
/// <see cref="InvalidDataException"/> when what is stored was altered.
/// </remarks>
public sealed class SealedHours(IObjectStore store, IOptions<BillingOptions> options) : IUsageRows
{
    private readonly SealLog _log = new(store, options.Value);

    /// <summary>Until when every hour from a time on is sealed; hours before the first that was used are.</summary>
    /// <param name="from">Beginning of an hour.</param>
    /// <param name="cancellationToken">Abandons it.</param>
    /// <returns>Null while nothing is sealed.</returns>
    public async Task<DateTimeOffset?> CompleteUntilAsync(DateTimeOffset from, CancellationToken cancellationToken)
    {
        await _log.ReadAsync(cancellationToken);
        return _log.First is { } first ? _log.NextOf(first > from ? first : from) : null;
    }

    /// <inheritdoc/>
    /// <remarks>Rows are of hours that begin in the time; those of one seal come together, by tenant.</remarks>
    public async IAsyncEnumerable<UsageRow> RowsAsync(
        string? tenant, DateTimeOffset from, DateTimeOffset until,
        [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        await _log.ReadAsync(cancellationToken);
        // Of its own: who bills at the same time removes from his what he needs no more.
        var folder = Path.Combine(options.Value.WorkFolder!, $"export-{Environment.ProcessId}");
        var own = options.Value with { WorkFolder = folder };
        try
        {
            using var engine = new DuckEngine(own);
            var reading = new UseReading(store, engine, own);
            foreach (var seal in _log.Seals.Where(seal => seal.Hour >= from && seal.Hour < until))
            {
                if (seal.Sums is null) continue;
                engine.SeeSums("sums", await reading.BringAsync([seal.Sums], cancellationToken));
                foreach (var sum in engine.Query(DuckEngine.Statement("hours-used"), Sum))
                {
                    if (tenant is null || sum.Tenant == tenant) yield return new UsageRow(IdOf(seal, sum), sum);
                }
                reading.Remove([new BilledSeal(seal.Number, seal.Hour, seal.Sums)]);
            }
        }
        finally
        {
            if (Directory.Exists(folder)) Directory.Delete(folder, recursive: true);
        }
    }

    /// <summary>
    /// The same by tenant and hour alone: sums of rows that follow one another, of the first one's lane and class.
    /// </summary>
    /// <param name="rows">As <see cref="RowsAsync"/> has them.</param>
    public static async IAsyncEnumerable<UsageRow> TogetherAsync(IAsyncEnumerable<UsageRow> rows)
    {
        UsageRow? all = null;
        await foreach (var row in rows)
        {
            if (all is null)
            {
                all = row;
            }
            else if ((all.Sum.Tenant, all.Sum.Minute) == (row.Sum.Tenant, row.Sum.Minute))
            {
                all = all with { Sum = UsagePeriods.Add(all.Sum, row.Sum) };
            }
            else
            {
                yield return all;
                all = row;
            }
        }
        if (all is not null) yield return all;
    }

    // What a seal was made of names its region and recorders, so that no two regions have equal ids.
    private static string IdOf(Seal seal, UsageSum sum)
    {
        var name = string.Create(
            CultureInfo.InvariantCulture,
            $"{seal.Inputs}\n{seal.Number}\n{sum.Tenant}\n{(int)sum.Lane}\n{(int)sum.Class}");
        return Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(name)).AsSpan(0, 16));
    }

    private static UsageSum Sum(DbDataReader row) => new()
    {
        Tenant = row.GetString(0),
        Minute = DateTimeOffset.FromUnixTimeMilliseconds(row.GetInt64(1)),
        Lane = (Lane)row.GetInt32(2),
        Class = (UsageClass)row.GetInt32(3),
        Answers = row.GetInt64(4),
        Billable = row.GetInt64(5),
        BytesIn = row.GetInt64(6),
        BytesOut = row.GetInt64(7),
        Pixels = row.GetInt64(8),
    };
}
