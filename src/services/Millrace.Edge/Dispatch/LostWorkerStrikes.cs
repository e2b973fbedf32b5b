using Millrace.Core.Poison;

namespace Millrace.Edge.Dispatch;

/// <summary>Remembers the latest strikes for lost workers, until those workers reconnect. Thread-safe.</summary>
internal sealed class LostWorkerStrikes
{
    private const int StrikesMax = 10_000;

    private readonly Lock _lock = new();
    private readonly List<(Guid Worker, Strike Strike)> _strikes = [];

    public void Add(Guid worker, Strike strike)
    {
        lock (_lock)
        {
            if (_strikes.Count == StrikesMax) _strikes.RemoveAt(0);
            _strikes.Add((worker, strike));
        }
    }

    /// <summary>Removes and returns the strikes for a worker instance.</summary>
    public IReadOnlyList<Strike> Take(Guid worker)
    {
        lock (_lock)
        {
            var taken = _strikes.Where(each => each.Worker == worker).Select(each => each.Strike).ToList();
            _strikes.RemoveAll(each => each.Worker == worker);
            return taken;
        }
    }
}
