using System.CommandLine;
using System.CommandLine.Invocation;
using System.CommandLine.Parsing;
using Millrace.Admin;
using Millrace.Hosting.Roles;
using Millrace.Roles;

namespace Millrace.Poison;

/// <summary>
/// The <c>millrace quarantine</c> command. Management knows the quarantined images of all regions. An edge knows only
/// its own region, but also the images whose strikes have not led to a quarantine.
/// </summary>
internal static class QuarantineCommand
{
    public const string Name = "quarantine";

    public static readonly Option<bool> Strikes = new("--strikes")
    {
        Description = "Include every image that has strikes, such as a held image, by contacting an edge instead of "
            + "management. Requires --data or --edge.",
        Recursive = true,
    };

    private static readonly Option<Uri> Edge =
        RoleOptions.Address("--edge", "Internal URL of any edge in the region. Implies --strikes.");

    private static readonly Option<FileInfo?> SecretFile = new("--secret-file")
    {
        Description = "File that contains the region's shared secret. Required with --edge.",
        Recursive = true,
    };

    private static readonly Argument<string> Id = new("id")
    {
        Description = "ID of the image, as shown by 'millrace quarantine list'. With --strikes or --edge, its ID or "
            + "fingerprint.",
    };

    private static readonly Option<string> Operator = new("--operator")
    {
        Description = "Operator name to record, with --strikes or --edge. Default: the current user name.",
        DefaultValueFactory = _ => Environment.UserName,
    };

    public static Command Create()
    {
        var list = new AdminCommand("list", "Lists quarantined images, or all images with strikes.", $"quarantine")
            .List("id", "region", "tenant", "cause", "strikes", "lastAt", "expiresAt", "releasing");
        var release = new AdminCommand(
            "release", "Clears an image's strikes, which ends its quarantine or hold.", $"quarantine/{Id}:release")
        {
            Inputs = [Operator],
        }.Send(HttpMethod.Post);
        AddEdgeAction(list, (edge, _, token) => edge.ListAsync(token));

        // An ID is a fingerprint with hyphens instead of slashes.
        AddEdgeAction(release, (edge, parsed, token) => edge.ReleaseAsync(
            parsed.GetRequiredValue(Id).Replace('-', '/'), parsed.GetRequiredValue(Operator), token));
        var group = AdminCommand.Group(Name, "Lists and releases images that have crashed a kernel.", list, release);
        Edge.Recursive = true;
        foreach (Option option in (Option[])[Strikes, Edge, SecretFile]) group.Add(option);
        return group;
    }

    /// <summary>Makes a management command call an edge instead, if the command line selects one.</summary>
    private static void AddEdgeAction(
        Command command, Func<EdgeOperations, ParseResult, CancellationToken, Task<int>> act)
    {
        var management = (AsynchronousCommandLineAction)command.Action!;
        command.SetAction((parsed, token) =>
        {
            var server = new TargetServer(
                parsed.GetValue(AdminOptions.Data), parsed.GetValue(Edge), parsed.GetValue(SecretFile));
            var usesEdge = parsed.GetValue(Strikes) || server.Edge is not null;
            if (FindConflict(parsed, usesEdge) is { } conflict) return Task.FromResult(RoleHost.Fail(conflict));
            return usesEdge
                ? EdgeOperations.RunAsync(server, edge => act(edge, parsed, token))
                : management.InvokeAsync(parsed, token);
        });
    }

    private static string? FindConflict(ParseResult parsed, bool usesEdge) => parsed.Tokens
        .Where(token => token.Type == TokenType.Option)
        .Select(token => token.Value switch
        {
            "--management" or "--token-file" or "--json" or "--limit" when usesEdge =>
                $"{token.Value} cannot be combined with --strikes or --edge.",
            "--operator" when !usesEdge => "--operator requires --strikes or --edge.",
            "--secret-file" when !usesEdge => "--secret-file requires --edge.",
            _ => null,
        })
        .FirstOrDefault(message => message is not null);
}

/// <summary>
/// The server selected on the command line: either a local data directory, or an edge URL and a secret file.
/// </summary>
internal sealed record TargetServer(DirectoryInfo? Data, Uri? Edge, FileInfo? SecretFile);
