using System.Text.Json.Serialization;
using Millrace.Imaging.Formats;

namespace Millrace.Edge.Delivery.Sources;

/// <summary>
/// What sources were when they were read last: who asks whether a picture has changed is answered without its bytes.
/// Remembers the latest, at most <see cref="EntriesMax"/>. Safe for any number of threads.
/// </summary>
internal sealed class KnownSources
{
    /// <summary>Sources that are remembered; some 400 bytes each.</summary>
    public const int EntriesMax = 20_000;

    private readonly Lock _lock = new();
    private Dictionary<(string Tenant, string Source), KnownSource> _young = [];
    private Dictionary<(string Tenant, string Source), KnownSource> _old = [];

    /// <summary>What a source was; null: it is not remembered.</summary>
    public KnownSource? Find(string tenant, string source)
    {
        lock (_lock)
        {
            if (_young.TryGetValue((tenant, source), out var known)) return known;
            if (!_old.TryGetValue((tenant, source), out known)) return null;
            Put((tenant, source), known);
            return known;
        }
    }

    /// <summary>Remembers a source.</summary>
    public void Set(string tenant, string source, KnownSource known)
    {
        lock (_lock) Put((tenant, source), known);
    }

    // Two halves: when the young one is full it becomes the old one, and what nobody asked for is forgotten.
    private void Put((string Tenant, string Source) name, KnownSource known)
    {
        if (_young.Count >= EntriesMax / 2) (_old, _young) = (_young, []);
        _young[name] = known;
    }
}

/// <summary>What a source was.</summary>
/// <param name="Version">As the source reports it.</param>
/// <param name="Hash">SHA-256 of its bytes.</param>
/// <param name="Header">What the bytes claim to be.</param>
internal sealed record KnownSource(SourceVersion Version, byte[] Hash, ImageHeader Header)
{
    /// <summary>Whether it could not be asked when that was tried last.</summary>
    [JsonIgnore] public bool IsAway { get; init; }
}
