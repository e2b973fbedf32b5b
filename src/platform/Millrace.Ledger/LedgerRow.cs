using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using Millrace.Core.Usage;

namespace Millrace.Ledger;

/// <summary>
/// A row as both ledgers keep it: tenant, minute and key name it, and whoever stores it again stores the same over it.
/// </summary>
/// <param name="Key">Of whoever told it; see <see cref="LedgerRows"/>.</param>
/// <param name="Sum">What was used.</param>
internal readonly record struct LedgerRow(string Key, UsageSum Sum)
{
    private const int IdBytes = 16;

    /// <summary>
    /// Of a job with results of several classes: how many are of which. The sum then has them all; null: they are of
    /// its class.
    /// </summary>
    public ResultCounts? Counts { get; init; }

    /// <summary>The rows that readers see of it: one, or one for each class.</summary>
    public IEnumerable<LedgerRow> Parts()
    {
        if (Counts is not { } counts) return [this];
        var (key, own) = (Key, Sum.Class);
        return Sum.Split(counts).Select(sum => new LedgerRow(
            sum.Class == own ? key : string.Create(CultureInfo.InvariantCulture, $"{key}#{(int)sum.Class}"), sum));
    }

    /// <summary>As those see it who sum elsewhere.</summary>
    public UsageRow ToRow()
    {
        var name = string.Create(
            CultureInfo.InvariantCulture, $"{Sum.Tenant}\n{LedgerMinutes.Of(Sum.Minute)}\n{Key}");
        var hash = SHA256.HashData(Encoding.UTF8.GetBytes(name));
        return new UsageRow(Convert.ToHexStringLower(hash.AsSpan(0, IdBytes)), Sum);
    }
}

/// <summary>What becomes of a batch. Pure.</summary>
internal static class LedgerRows
{
    /// <summary>
    /// The rows of a batch, each once: its sums, and each job. A job's key is <c>j#id</c>, whoever tells it.
    /// </summary>
    /// <exception cref="ArgumentException">It has two sums of one tenant, minute, lane and class.</exception>
    public static IReadOnlyCollection<LedgerRow> Of(UsageBatch batch) =>
        [.. OfSums(batch, batch.Sums), .. batch.Jobs.DistinctBy(job => job.Id).Select(Of)];

    /// <summary>
    /// Rows of sums that a batch tells. Their key is <c>s#recorder#epoch#first sequence#lane#class</c>, which no other
    /// batch has.
    /// </summary>
    /// <exception cref="ArgumentException">Two are of one tenant, minute, lane and class.</exception>
    public static IReadOnlyCollection<LedgerRow> OfSums(UsageBatch batch, IEnumerable<UsageSum> sums)
    {
        var rows = new Dictionary<(string, long, string), LedgerRow>();
        foreach (var sum in sums)
        {
            var row = new LedgerRow(KeyOf(batch, sum), sum with { Minute = LedgerMinutes.At(sum.Minute) });
            if (!rows.TryAdd((sum.Tenant, LedgerMinutes.Of(sum.Minute), row.Key), row))
                throw new ArgumentException($"The batch has two sums of {sum.Tenant}, {row.Key}.", nameof(batch));
        }
        return rows.Values;
    }

    /// <summary>Key of a durable job that has a row of its own.</summary>
    public static string KeyOf(UsageRecord job) => $"j#{job.Id:N}";

    private static string KeyOf(UsageBatch batch, UsageSum sum) => string.Create(
        CultureInfo.InvariantCulture,
        $"s#{batch.Recorder}#{batch.Epoch}#{batch.First:D12}#{(int)sum.Lane}#{(int)sum.Class}");

    private static LedgerRow Of(UsageRecord job) => new(KeyOf(job), job.ToSum()) { Counts = job.Counts };
}
