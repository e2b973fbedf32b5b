namespace Millrace.Hosting.SingleServer;

/// <summary>Recognizes a data directory that <c>millrace restore</c> has not completed.</summary>
internal static class UnfinishedRestore
{
    /// <summary>The file that exists until a restore is complete. It lists the files that the restore writes.</summary>
    public const string MarkerName = "restore.unfinished";

    /// <summary>Returns the directory of an interrupted restore of release 0.4, or null if there is none.</summary>
    public static string? FindStaging(string data) =>
        // That release starts despite the directory, and its server may have stored new data since.
        Path.Combine(data, "restoring") is var path && Directory.Exists(path)
        && !File.Exists(Path.Combine(data, DataDirectory.LockName))
            ? path
            : null;

    /// <exception cref="IOException">A restore is running or was interrupted.</exception>
    public static void Reject(string data)
    {
        var marker = Path.Combine(data, MarkerName);
        if ((File.Exists(marker) ? marker : FindStaging(data)) is not { } evidence) return;
        throw new IOException(
            $"--data: The restore into '{data}' has not finished. If it was interrupted, run 'millrace restore' again. "
            + $"To use the incomplete directory instead, delete '{evidence}'.");
    }
}
