using System.CommandLine;
using System.Globalization;
using System.Text.Json.Nodes;

namespace Millrace.Admin;

/// <summary>The <c>millrace keys</c> command.</summary>
internal static class KeysCommand
{
    private const int LimitMax = 1000;
    private static readonly string[] Columns = ["id", "name", "scopes", "createdAt", "expiresAt", "revokedAt"];

    private static readonly Argument<string> Tenant = new("tenant") { Description = "Tenant ID." };
    private static readonly Argument<string> Key = new("key")
    {
        Description = "Key ID as shown by 'millrace keys list', not the API key itself.",
    };

    private static readonly Option<string> Name = new("--name")
    {
        Description = "Display name of the key.",
        DefaultValueFactory = _ => "",
    };

    private static readonly Option<string> Scopes = new("--scopes")
    {
        Description = "Comma-separated scopes that the key grants: convert, jobs, usage, account.",
        DefaultValueFactory = _ => "convert,jobs",
    };

    private static readonly Option<DateTimeOffset?> Expires = new("--expires")
    {
        Description = "Expiration time of the key, for example 2027-01-31T00:00:00Z. Default: no expiration.",
    };

    private static readonly Option<int> Overlap = new("--overlap")
    {
        Description = "Number of seconds for which the old key remains valid, up to 7776000 (90 days).",
        DefaultValueFactory = _ => 24 * 60 * 60,
    };

    public static Command Create()
    {
        var list = new Command("list", "Lists a tenant's API keys, including revoked keys.") { Tenant };
        list.SetAction((parsed, token) => AdminOptions.RunAsync(
            parsed, client => client.ListAsync(GetKeysPath(parsed), Columns, LimitMax, token)));
        var create = new Command("create", "Creates an API key and prints it. The key is shown only once.")
        {
            Tenant, Name, Scopes, Expires,
        };
        create.SetAction((parsed, token) => AdminOptions.RunAsync(
            parsed, client => client.PostAsync(GetKeysPath(parsed), BuildRequestBody(parsed), token)));
        var rotate = new Command("rotate", "Replaces an API key and prints the new key, which is shown only once.")
        {
            Tenant, Key, Overlap,
        };
        rotate.SetAction((parsed, token) => AdminOptions.RunAsync(parsed, client => client.PostAsync(
            string.Create(
                CultureInfo.InvariantCulture, $"{GetKeyPath(parsed)}:rotate?overlapSeconds={parsed.GetValue(Overlap)}"),
            null, token)));
        var revoke = new Command("revoke", "Permanently revokes an API key. Takes effect on all edges within seconds.")
        {
            Tenant, Key,
        };
        revoke.SetAction((parsed, token) => AdminOptions.RunAsync(parsed, client => client.DeleteAsync(
            GetKeyPath(parsed), $"Revoked {parsed.GetValue(Key)}.", token)));
        return AdminOptions.AddTo(new Command("keys", "Manages tenants' API keys.") { list, create, rotate, revoke });
    }

    private static string GetKeysPath(ParseResult parsed) =>
        $"tenants/{Uri.EscapeDataString(parsed.GetRequiredValue(Tenant))}/keys";

    private static string GetKeyPath(ParseResult parsed) =>
        $"{GetKeysPath(parsed)}/{Uri.EscapeDataString(parsed.GetRequiredValue(Key))}";

    private static JsonObject BuildRequestBody(ParseResult parsed)
    {
        var scopes = parsed.GetRequiredValue(Scopes).Split(
            ',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);
        var body = new JsonObject
        {
            ["name"] = parsed.GetValue(Name),
            ["scopes"] = new JsonArray([.. scopes.Select(scope => (JsonNode)scope)]),
        };
        if (parsed.GetValue(Expires) is { } end) body["expiresAt"] = end.ToString("O", CultureInfo.InvariantCulture);
        return body;
    }
}
