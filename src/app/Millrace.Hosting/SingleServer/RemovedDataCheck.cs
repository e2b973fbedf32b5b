using Millrace.Edge.Http.Health;

namespace Millrace.Hosting.SingleServer;

/// <summary>Reports a database that was removed while it is open. SQLite would keep accepting writes to it.</summary>
internal sealed class RemovedDataCheck : IReadinessCheck
{
    private volatile string[] _databases = [];

    public RemovedDataCheck(DataDirectory data, IHostApplicationLifetime lifetime)
    {
        string[] directories = [data.ObjectsPath, data.QueuePath, data.LedgerPath, data.ManagementPath];
        var paths = directories.Select(directory => Path.Combine(directory, Path.GetFileName(directory) + ".db"));
        lifetime.ApplicationStarted.Register(() => _databases = [.. paths.Where(File.Exists)]);
    }

    public string? NotReadyReason => Array.Find(_databases, path => !File.Exists(path)) is { } removed
        ? $"{Path.GetFileName(removed)} was removed from the data directory. Stop the server and restore a backup."
        : null;
}
