using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization.Metadata;
using Millrace.Admin;
using Millrace.Hosting;
using Millrace.Urls.Inspection;

namespace Millrace.Url;

/// <summary>Signs and explains a tenant's URLs through the management API, which has the tenant's settings.</summary>
/// <param name="tenant">The tenant's ID or name.</param>
internal sealed class TenantUrlClient(AdminClient client, string tenant, CancellationToken cancellationToken)
{
    /// <summary>Returns the ID of the tenant that a host name is assigned to, or null if there is none.</summary>
    public static async Task<string?> FindByHostAsync(
        AdminClient client, string host, CancellationToken cancellationToken)
    {
        var page = await client.GetAsync("tenants?host=" + Uri.EscapeDataString(host), cancellationToken);
        return (string?)page!["items"]!.AsArray().FirstOrDefault()?["id"];
    }

    public Task<SignedUrl> SignAsync(string url) => PostAsync("sign", url, InspectionJson.Default.SignedUrl);

    public Task<ExplainedUrl> ExplainAsync(string url) =>
        PostAsync("explain", url, InspectionJson.Default.ExplainedUrl);

    private async Task<T> PostAsync<T>(string action, string url, JsonTypeInfo<T> type)
    {
        // These segments would address another resource.
        if (tenant is "" or "." or "..")
            throw new UsageException($"'{tenant}' is not a valid tenant name or ID.");
        var response = await client.SendAsync(
            HttpMethod.Post, $"tenants/{Uri.EscapeDataString(tenant)}/urls:{action}", new JsonObject { ["url"] = url },
            cancellationToken);

        // A newer server can add fields, which the API's own strict format would reject.
        var lenient = new JsonSerializerOptions(type.Options) { UnmappedMemberHandling = default };
        return response.Deserialize(lenient.GetTypeInfo<T>())!;
    }
}
