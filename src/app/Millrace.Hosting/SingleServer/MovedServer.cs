using Millrace.Primitives.Files;

namespace Millrace.Hosting.SingleServer;

/// <summary>Keeps a server from running beside the region that has taken over its jobs and webhooks.</summary>
internal static class MovedServer
{
    public const string MarkerName = "moved-to-region";

    public static void Mark(string data, string region) =>
        AtomicFile.Write(Path.Combine(data, MarkerName), region, AtomicFile.Readable);

    /// <exception cref="IOException">The server has been moved.</exception>
    public static void RejectCommand(string data)
    {
        if (!File.Exists(Path.Combine(data, MarkerName))) return;
        throw new IOException(
            $"--data: The server in '{data}' has been moved to a region. Omit --data, and name the region with "
            + "--management, --server, --edge or --settings, as the command's --help describes. The owner's token is "
            + "secrets/owner.token in the region's directory.");
    }

    /// <exception cref="IOException">The server has been moved.</exception>
    public static void Reject(string data)
    {
        var marker = Path.Combine(data, MarkerName);
        if (!File.Exists(marker)) return;
        throw new IOException(
            "--data: This server has been moved to a region, whose jobs and webhooks it would repeat. To go back, stop "
            + $"the region's roles, and delete '{marker}'.");
    }
}
