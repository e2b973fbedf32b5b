using System.CommandLine;
using Millrace.Admin;
using Millrace.Client;
using Millrace.Hosting;

namespace Millrace.StoredOriginals;

/// <summary>Lets an owner export a tenant's originals with a key that exists only for that export.</summary>
internal static class ExportKey
{
    /// <summary>Obtains the key from management, runs the export with it, and revokes it.</summary>
    /// <param name="data">The data directory of a server on this machine, or null.</param>
    public static Task<int> UseAsync(
        ParseResult parsed, DirectoryInfo? data, string tenant, Func<string, Task<int>> export)
    {
        // These segments would address another resource.
        if (tenant is "" or "." or "..") throw new UsageException($"'{tenant}' is not a valid tenant name or ID.");
        return data is not null && !AdminOptions.HasConnectionOption(parsed)
            ? AdminOptions.RunAsync(data, client => UseAsync(client, tenant, export))
            : AdminOptions.RunAsync(parsed, client => UseAsync(client, tenant, export));
    }

    private static async Task<int> UseAsync(AdminClient client, string tenant, Func<string, Task<int>> export)
    {
        var path = $"tenants/{Uri.EscapeDataString(tenant)}";
        var key = (await client.SendAsync(HttpMethod.Post, $"{path}/export-keys", null, CancellationToken.None))!;
        try
        {
            return await export((string)key["key"]!);
        }
        finally
        {
            await RevokeAsync(client, $"{path}/keys/{key["id"]}");
        }
    }

    // The export's own result decides the exit code.
    private static async Task RevokeAsync(AdminClient client, string path)
    {
        try
        {
            await client.SendAsync(HttpMethod.Delete, path, null, CancellationToken.None);
        }
        catch (Exception exception)
            when (exception is MillraceException or HttpRequestException or TaskCanceledException)
        {
            Console.Error.WriteLine(
                $"millrace: warning: the export key was not revoked, but expires within a day. {exception.Message}");
        }
    }
}
