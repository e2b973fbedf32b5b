using System.Security.Cryptography;
using System.Text;
using Microsoft.Extensions.Options;
using Millrace.Core.Identity;
using Millrace.Core.Webhooks;

namespace Millrace.Webhooks.Budgets;

/// <summary>
/// Schedules a delivery for each recent budget alert and subscribed endpoint. All senders derive the same delivery ID,
/// so an alert has one delivery per region, also after a restart. Not thread-safe.
/// </summary>
internal sealed class BudgetAlertScanner(
    WebhookObjects objects, IOptions<SenderOptions> options, TimeProvider time, ITenantDirectory? tenants = null)
{
    public static readonly TimeSpan Interval = TimeSpan.FromSeconds(5);

    // The first bytes of a version 7 UUID contain the time, which orders the delivery log, and the version.
    private const int KeptIdBytes = 9;

    private HashSet<Guid> _scheduled = [];

    /// <exception cref="IOException">The object store failed. The next scan continues.</exception>
    public async Task ScanAsync(CancellationToken cancellationToken)
    {
        HashSet<Guid> current = [];
        foreach (var delivery in (tenants?.ListBudgeted() ?? []).SelectMany(CreateDeliveries))
        {
            current.Add(delivery.Id);
            if (_scheduled.Contains(delivery.Id)) continue;
            await objects.ScheduleAsync(delivery, cancellationToken);
            _scheduled.Add(delivery.Id);
        }
        _scheduled = current;
    }

    private IEnumerable<WebhookDelivery> CreateDeliveries(string tenant)
    {
        if (tenants!.GetExtras(tenant) is not { Budgets: { } budgets } extras) return [];
        var now = DateTimeOffset.FromUnixTimeMilliseconds(time.GetUtcNow().ToUnixTimeMilliseconds());
        return
            from budget in budgets
            from alert in budget.Alerts
            where now - alert.At < options.Value.MessageAgeMax
            let type = WebhookEvents.From(alert)
            from endpoint in extras.Endpoints
            where endpoint.Types.Contains(type.ToTypeName())
            let id = GetDeliveryId(alert, endpoint.Name)
            select new WebhookDelivery
            {
                Id = id,
                Tenant = tenant,
                MessageId = WebhookEvents.GetMessageId(id, type),
                Type = type.ToTypeName(),
                Endpoint = endpoint.Name,
                Body = Encoding.UTF8.GetString(WebhookBody.Write(tenant, budget, alert)),
                State = DeliveryState.Pending,
                BegunAt = now,
            };
    }

    private static Guid GetDeliveryId(BudgetAlert alert, string endpoint)
    {
        var id = alert.Id.ToByteArray(bigEndian: true);
        var hash = SHA256.HashData(Encoding.UTF8.GetBytes($"{alert.Id}/{endpoint}"));
        return new([.. id[..KeptIdBytes], .. hash[KeptIdBytes..id.Length]], bigEndian: true);
    }
}
