namespace Millrace.Hosting.SingleServer;

/// <summary>Recognizes a data directory that <c>millrace restore</c> has not completed.</summary>
internal static class UnfinishedRestore
{
    /// <summary>The file that exists until a restore is complete. It lists the files that the restore writes.</summary>
    public const string MarkerName = "restore.unfinished";

    /// <exception cref="IOException">A restore is running or was interrupted.</exception>
    public static void Reject(string data)
    {
        var marker = Path.Combine(data, MarkerName);
        if (!File.Exists(marker)) return;
        throw new IOException(
            $"--data: The restore into '{data}' has not finished. If it was interrupted, run 'millrace restore' again. "
            + $"To use the incomplete directory instead, delete '{marker}'.");
    }
}
