using Millrace.WebConsole.Api;

namespace Millrace.WebConsole.Operators;

/// <summary>Looks up the names of tenants for one tab. The rows of a table share one request per tenant.</summary>
internal sealed class TenantNames(ConsoleSession session)
{
    private readonly Dictionary<string, Task<TenantRecord>> _pending = [];

    /// <summary>Returns null if management is unavailable or does not know the tenant, like a server's own.</summary>
    public async Task<string?> FindAsync(string id)
    {
        if (!_pending.TryGetValue(id, out var request))
        {
            _pending[id] = request = session.Management.GetAsync<TenantRecord>(
                "admin/v1/tenants/" + Uri.EscapeDataString(id), CancellationToken.None);
        }
        try
        {
            return (await request).Name;
        }
        catch (ApiException)
        {
            return null;
        }
        finally
        {
            _pending.Remove(id);
        }
    }
}
