using System.CommandLine;
using System.Text.Json.Nodes;
using Millrace.Admin;
using Millrace.Hosting;
using Millrace.Hosting.Roles;
using Millrace.Hosting.SingleServer;
using Millrace.Poison;

namespace Millrace.Pictures;

/// <summary>The <c>millrace pictures purge</c> command, which deletes images from the edges' caches.</summary>
internal static class PurgeCommand
{
    private static readonly Argument<string> Tenant = new("tenant")
    {
        Description = "Tenant name or ID. With --edge, only an ID works. URLs without a tenant belong to the tenant in "
            + "Pictures:Site, or else in Pictures:Tenant ('open' by default), which needs --data or --edge unless "
            + "management knows it.",
    };

    private static readonly Option<string?> Source = new("--source")
    {
        Description = "Purge only images generated from this source URL, for example local:///photo.jpg.",
    };

    private static readonly Option<string?> Tag = new("--tag")
    {
        Description = "Purge only images with this cache tag.",
    };

    private static readonly Option<DirectoryInfo?> Data = new("--data")
    {
        Description = "Data directory of a server running on this machine. Specify one of --data, --edge and "
            + "--management.",
    };

    private static readonly Option<string[]> Edges = new("--edge")
    {
        Description = "Internal URLs of edges to purge directly, without management. Other edges are not purged.",
        AllowMultipleArgumentsPerToken = true,
    };

    private static readonly Option<FileInfo?> SecretFile = new("--secret-file")
    {
        Description = "File that contains the region's shared secret. Required with --edge.",
    };

    private static readonly Option<string> Operator = new("--operator")
    {
        Description = "Operator name to record in the edge's log, with --data or --edge. Default: the current user "
            + "name.",
        DefaultValueFactory = _ => Environment.UserName,
    };

    public static Command Create()
    {
        Edges.Validators.Add(result =>
        {
            foreach (var token in result.Tokens.Where(token => !IsValidUrl(token.Value)))
                result.AddError($"'{token.Value}' is not a valid URL. Example: http://127.0.0.1:9000.");
        });
        var purge = new Command("purge", "Deletes cached images. They are generated again on the next request.")
        {
            Tenant, Source, Tag, Data, Edges, SecretFile, Operator,
        };
        AdminOptions.AddConnectionTo(purge);
        purge.SetAction(PurgeAsync);
        return purge;
    }

    private static bool IsValidUrl(string text) =>
        Uri.TryCreate(text, UriKind.Absolute, out var url) && url.Scheme is "http" or "https";

    // The options that name an edge take precedence over management's address in the environment.
    private static Task<int> PurgeAsync(ParseResult parsed, CancellationToken cancellationToken)
    {
        var namesEdge = IsGiven(Data) || IsGiven(Edges) || IsGiven(SecretFile);
        if (!AdminOptions.HasConnectionOption(parsed) && (namesEdge || !AdminOptions.HasAddressVariable()))
            return ResolveAndPurgeEdgesAsync(parsed, cancellationToken);
        return namesEdge || IsGiven(Operator)
            ? Task.FromResult(RoleHost.Fail("A purge through management reaches all edges and is audited under the "
                + "token's name. Remove --data, --edge, --secret-file and --operator."))
            : PurgeThroughManagementAsync(parsed, cancellationToken);

        bool IsGiven(Option option) => parsed.GetResult(option) is { Implicit: false };
    }

    private static Task<int> PurgeThroughManagementAsync(ParseResult parsed, CancellationToken cancellationToken)
    {
        FormattableString path = $"tenants/{Tenant}/purges";
        var body = new JsonObject { ["source"] = parsed.GetValue(Source), ["tag"] = parsed.GetValue(Tag) };
        return AdminOptions.RunAsync(
            parsed, client => client.PostAsync(AdminPath.Format(path, parsed), body, cancellationToken));
    }

    // Edges know tenants only by ID. A tenant that management does not know can still be the server's own tenant.
    private static Task<int> ResolveAndPurgeEdgesAsync(ParseResult parsed, CancellationToken cancellationToken)
    {
        var tenant = parsed.GetRequiredValue(Tenant);
        if (parsed.GetValue(Data) is not { } data || !DataDirectory.HasManagement(data))
            return PurgeEdgesAsync(parsed, tenant, cancellationToken);
        return AdminOptions.RunAsync(data, async client =>
        {
            var (found, _) = await client.FindAsync(AdminPath.Format($"tenants/{Tenant}", parsed), cancellationToken);
            return await PurgeEdgesAsync(parsed, (string?)found?["id"] ?? tenant, cancellationToken);
        });
    }

    // Sends the request to every edge, even if some of them fail.
    private static async Task<int> PurgeEdgesAsync(
        ParseResult parsed, string tenant, CancellationToken cancellationToken)
    {
        var query = "";
        if (parsed.GetValue(Source) is { } source) query += "&source=" + Uri.EscapeDataString(source);
        if (parsed.GetValue(Tag) is { } tag) query += "&tag=" + Uri.EscapeDataString(tag);
        var (data, secret) = (parsed.GetValue(Data), parsed.GetValue(SecretFile));
        var edges = parsed.GetValue(Edges) ?? [];
        List<TargetServer> asked = edges.Length == 0
            ? [new(data, null, secret)]
            : [.. edges.Select(edge => new TargetServer(data, new Uri(edge), secret))];
        var end = ExitCode.Done;
        foreach (var server in asked)
        {
            var code = await EdgeOperations.RunAsync(
                server, edge => edge.PurgeAsync(tenant, query, parsed.GetRequiredValue(Operator), cancellationToken));
            if (code != ExitCode.Done) end = code;
        }
        return end;
    }
}
