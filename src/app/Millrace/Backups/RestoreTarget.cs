using Millrace.Hosting;
using Millrace.Hosting.SingleServer;
using Millrace.Primitives.Files;

namespace Millrace.Backups;

/// <summary>
/// A data directory that is being restored. Until the restore is complete, a marker keeps servers from using it. The
/// marker lists the files that the restore writes, and a repeated restore deletes only those.
/// </summary>
internal sealed class RestoreTarget : IDisposable
{
    private readonly string _data;
    private readonly FileStream _marker;

    private RestoreTarget(string data, FileStream marker) => (_data, _marker) = (data, marker);

    /// <summary>Marks and locks a directory that has no files, or only those of an interrupted restore.</summary>
    /// <exception cref="IOException">The directory has other files, or another restore is using it.</exception>
    public static RestoreTarget Open(string data)
    {
        var marker = Path.Combine(data, UnfinishedRestore.MarkerName);
        ChangedDirectories.CreateAndFlush(data);
        var own = File.Exists(marker) ? File.ReadLines(marker).ToHashSet() : [];
        if (ListFiles(data).FirstOrDefault(name => !own.Contains(name)) is { } other)
        {
            throw new IOException(
                $"--data: '{data}' is not empty: it has '{other}'. Stop its server and move its contents away.");
        }
        PrivateDirectory.Create(data);
        var target = new RestoreTarget(data, new(marker, FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.None));
        DiskFlush.FlushDirectory(data);
        return target;
    }

    /// <summary>Deletes the files of an interrupted restore, and records the files that will be written.</summary>
    /// <param name="names">The paths in the data directory.</param>
    public void Begin(IEnumerable<string> names)
    {
        using (var reader = new StreamReader(_marker, leaveOpen: true))
        {
            var own = reader.ReadToEnd().Split('\n');
            foreach (var name in ListFiles(_data).Intersect(own).ToList()) File.Delete(Path.Combine(_data, name));
        }
        BackupDirectory.FlushDirectories(_data);
        _marker.SetLength(0);
        using (var writer = new StreamWriter(_marker, leaveOpen: true))
        {
            foreach (var name in names) writer.WriteLine(name);
        }
        _marker.Flush(flushToDisk: true);
    }

    /// <summary>Removes the marker, unless an earlier restore has written files.</summary>
    public void Abandon()
    {
        if (_marker.Length == 0) File.Delete(_marker.Name);
    }

    /// <summary>Makes the directory available to servers.</summary>
    public void Complete()
    {
        BackupDirectory.FlushDirectories(_data);
        File.Delete(_marker.Name);
        DiskFlush.FlushDirectory(_data);
    }

    public void Dispose() => _marker.Dispose();

    // Empty directories do not count, because they can be the mount points of volumes.
    private static IEnumerable<string> ListFiles(string data) => FileTree.List(data)
        .Select(path => Path.GetRelativePath(data, path)).Where(name => name != UnfinishedRestore.MarkerName);
}
