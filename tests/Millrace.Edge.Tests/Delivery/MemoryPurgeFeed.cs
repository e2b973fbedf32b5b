using Millrace.Core.Identity;
using Millrace.Core.Purges;

namespace Millrace.Edge.Tests.Delivery;

/// <summary>An in-memory purge feed with small pages. Thread-safe.</summary>
internal sealed class MemoryPurgeFeed : IPurgeFeed
{
    private const int PageSize = 3;

    private readonly Lock _lock = new();
    private readonly List<CachePurge> _purges = [];

    /// <summary>The IDs of the readers that cannot reach the feed.</summary>
    public IReadOnlyList<string> CutOff { get; set; } = [];

    /// <summary>What those readers get.</summary>
    public IdentityFeedException Failure { get; set; } = new("The management service is down.");

    /// <summary>Adds a purge and returns its position.</summary>
    public long Add(PurgeScope? scope, bool isLocal = false)
    {
        lock (_lock)
        {
            _purges.Add(new((_purges.Count + 1) * 10L, TimeProvider.System.GetUtcNow(), scope, isLocal));
            return _purges[^1].Position;
        }
    }

    public ValueTask<PurgePage> GetPurgesAsync(
        IdentityReader reader, long after, TimeSpan wait, CancellationToken cancellationToken)
    {
        if (CutOff.Contains(reader.Id)) throw Failure;
        lock (_lock)
        {
            var rest = _purges.FindAll(purge => purge.Position > after);
            var text = PurgeProtocol.Write(new([.. rest.Take(PageSize)], rest.Count > PageSize));
            return ValueTask.FromResult(PurgeProtocol.Read(text, after).Value!);
        }
    }
}
