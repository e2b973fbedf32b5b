using System.IO.Enumeration;
using Millrace.Hosting;

namespace Millrace.Convert;

/// <summary>
/// Lists the files of a directory tree, and reads each directory once, however many links lead to it. An unreadable
/// directory is an error, so that no file is missed.
/// </summary>
internal sealed class DirectoryWalk
{
    private static readonly EnumerationOptions Everything =
        new() { AttributesToSkip = FileAttributes.None, IgnoreInaccessible = false };

    // An object store and a backup contain images, which only their own commands may read or change.
    private static readonly string[] OwnMarkers = ["objects.db", "backup.lock"];

    private readonly HashSet<FileIdentity> _visited = [];

    // Links wait until the end, so that a directory in the tree is listed under its own name.
    private readonly PriorityQueue<(string Path, FileIdentity Identity), (bool IsLink, int Order)> _pending = new();
    private readonly bool _followsLinks;
    private int _order;

    /// <param name="excluded">A directory that is left out, also if a link leads to it.</param>
    /// <param name="followsLinks">False to leave out all links and what they lead to.</param>
    public DirectoryWalk(string root, FileIdentity? excluded, bool followsLinks)
    {
        _followsLinks = followsLinks;

        // A link to an ancestor of the root is a cycle too, and would add all of the root's siblings.
        var ancestor = root;
        while (FileIdentity.FromPath(ancestor) is { } identity && _visited.Add(identity)) ancestor += "/..";
        Read(root);
        while (_pending.TryDequeue(out var next, out _))
        {
            if (next.Identity == excluded) continue;
            if (_visited.Add(next.Identity)) Read(next.Path);
            else Repeated.Add(next.Path);
        }
    }

    /// <summary>Everything other than directories.</summary>
    public List<(string Path, FileKind Kind)> Files { get; } = [];

    /// <summary>The directories that were read, including the root.</summary>
    public List<string> Directories { get; } = [];

    /// <summary>Links to an ancestor, or to a directory that was read under another name.</summary>
    public List<string> Repeated { get; } = [];

    /// <summary>Dangling links and other entries that cannot be examined.</summary>
    public List<string> Unreachable { get; } = [];

    /// <summary>The object stores and backups of Millrace, which are not read.</summary>
    public List<string> Own { get; } = [];

    private void Read(string directory)
    {
        if (OwnMarkers.Any(marker => File.Exists(Path.Join(directory, marker))))
        {
            Own.Add(directory);
            return;
        }
        Directories.Add(directory);
        var entries = new FileSystemEnumerable<(string Path, bool IsLink)>(
            directory,
            (ref entry) =>
                (Path.Join(directory, entry.FileName), entry.Attributes.HasFlag(FileAttributes.ReparsePoint)),
            Everything)
        {
            ShouldIncludePredicate = (ref entry) => entry.FileName is not FileTree.VolumeEntry,
        };
        foreach (var (path, isLink) in entries.OrderBy(entry => entry.Path, StringComparer.Ordinal))
        {
            if (isLink && !_followsLinks) continue;
            if (FileIdentity.FromPath(path) is not { } identity) Unreachable.Add(path);
            else if (identity.Kind == FileKind.Directory) _pending.Enqueue((path, identity), (isLink, _order++));
            else Files.Add((path, identity.Kind));
        }
    }
}
