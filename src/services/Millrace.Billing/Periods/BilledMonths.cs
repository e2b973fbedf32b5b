using Millrace.Core.Objects;

namespace Millrace.Billing.Periods;

/// <summary>Finds the months that have been billed.</summary>
internal static class BilledMonths
{
    /// <summary>Lists the months that have a closing record, oldest first.</summary>
    /// <exception cref="ObjectStoreException">An object store request failed.</exception>
    public static async Task<List<Period>> ListAsync(IObjectStore store, CancellationToken cancellationToken)
    {
        var closed = new List<Period>();
        await foreach (var head in store.ListAsync(BillingKeys.Periods, null, cancellationToken))
        {
            var text = head.Key.ToString()[BillingKeys.Periods.Length..].Split('/')[0];
            if (Period.TryParse(text, out var period) && head.Key == BillingKeys.Close(period)) closed.Add(period);
        }
        return [.. closed.OrderBy(period => period.From)];
    }
}
