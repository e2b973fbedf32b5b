using System.Globalization;
using Millrace.Core.Objects;
using Millrace.Core.Originals;

namespace Millrace.Originals;

/// <summary>Collects the objects that the successor of a commit adds and makes obsolete. Not thread-safe.</summary>
/// <param name="now">The time of the new commit.</param>
internal sealed class CommitDraft(string tenant, IndexCommit basis, DateTimeOffset now)
{
    private readonly List<string> _garbage = [];
    private int _names;

    public string Tenant => tenant;

    public IndexCommit Basis => basis;

    public DateTimeOffset Now => now;

    public Guid Id { get; } = Guid.CreateVersion7(now);

    /// <summary>The nodes that must be stored before the commit, by name.</summary>
    public Dictionary<string, IndexNode> Nodes { get; } = new(StringComparer.Ordinal);

    /// <summary>Files in <see cref="Garbage"/> that can be deleted as soon as the commit is stored.</summary>
    public List<ObjectKey> Released { get; } = [];

    /// <inheritdoc cref="IndexCommit.Garbage"/>
    public IReadOnlyList<string> Garbage => _garbage;

    /// <inheritdoc cref="IndexCommit.GarbageFiles"/>
    public List<DiscardedFile> GarbageFiles { get; } = [];

    /// <inheritdoc cref="IndexCommit.GarbageBytes"/>
    public long GarbageBytes { get; private set; } = basis.GarbageBytes + basis.Root.EstimateBytes();

    public void Discard(ObjectKey key, long bytes = 0)
    {
        _garbage.Add(key.ToString());
        GarbageBytes += bytes;
    }

    public void Discard(DiscardedFile file, long bytes)
    {
        Discard(OriginalKeys.Content(tenant, file.Version), bytes);
        GarbageFiles.Add(file);
    }

    public string CreateName() =>
        OriginalKeys.GetNodeNamePrefix(basis.Number + 1, Id) + (_names++).ToString(CultureInfo.InvariantCulture);
}
