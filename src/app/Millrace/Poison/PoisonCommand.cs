using System.CommandLine;
using Millrace.Roles;

namespace Millrace.Poison;

/// <summary>
/// The <c>millrace poison</c> command, which lists images that have crashed a decoder process and unblocks them.
/// </summary>
internal static class PoisonCommand
{
    private static readonly Option<DirectoryInfo?> Data = new("--data")
    {
        Description = "Data directory of a server running on this machine. Specify either --data or --edge.",
        Recursive = true,
    };

    private static readonly Option<Uri> Edge =
        RoleOptions.Address("--edge", "Internal URL of any edge in the region.");

    private static readonly Option<FileInfo?> SecretFile = new("--secret-file")
    {
        Description = "File that contains the region's shared secret. Required with --edge.",
        Recursive = true,
    };

    private static readonly Argument<string> Fingerprint = new("fingerprint")
    {
        Description = "Fingerprint of the image, as shown by 'millrace poison list'.",
    };

    private static readonly Option<string> Operator = new("--operator")
    {
        Description = "Name of the operator who lifts the quarantine. Default: the current user name.",
        DefaultValueFactory = _ => Environment.UserName,
    };

    public static Command Create()
    {
        Edge.Recursive = true;
        var list = new Command("list", "Lists images that have crashed a decoder process, most recent first.");
        list.SetAction((parsed, cancellationToken) => EdgeOperations.RunAsync(
            GetTarget(parsed), asked => asked.ListAsync(cancellationToken)));
        var release = new Command("release",
            "Resets an image's crash count and releases the image from quarantine throughout the region.")
        {
            Fingerprint, Operator,
        };
        release.SetAction((parsed, cancellationToken) => EdgeOperations.RunAsync(
            GetTarget(parsed),
            asked => asked.ReleaseAsync(
                parsed.GetRequiredValue(Fingerprint), parsed.GetRequiredValue(Operator), cancellationToken)));
        return new Command("poison", "Manages images that have crashed a decoder process and may be quarantined.")
        {
            Data, Edge, SecretFile, list, release,
        };
    }

    private static TargetServer GetTarget(ParseResult parsed) =>
        new(parsed.GetValue(Data), parsed.GetValue(Edge), parsed.GetValue(SecretFile));
}

/// <summary>
/// The server selected on the command line: either a local data directory, or an edge URL and a secret file.
/// </summary>
internal sealed record TargetServer(DirectoryInfo? Data, Uri? Edge, FileInfo? SecretFile);
