using Millrace.Imaging.Formats.Heif;
using Millrace.Kernel.Decode;
using Millrace.Kernel.Pixels;

namespace Millrace.Kernel.FastPath;

/// <summary>
/// Decodes tiles on all available threads, and passes them to a consumer one at a time and in order. Each thread holds
/// one tile, and the result does not depend on the number of threads.
/// </summary>
internal sealed class TileQueue(
    IReadOnlyList<HeifTile> tiles, Func<HeifTile, TileConsumer, bool> decode, TileConsumer consumer)
{
    private readonly object _gate = new();
    private int _taken;
    private int _consumed;
    private bool _hasFailed;

    /// <summary>Returns false if a tile is corrupt or rejected.</summary>
    public bool DecodeAll()
    {
        HelperThreads.Run(tiles.Count, () =>
        {
            while (Take() is { } index) Decode(index);
        });
        return !_hasFailed;
    }

    private int? Take()
    {
        lock (_gate) return _hasFailed || _taken == tiles.Count ? null : _taken++;
    }

    private void Decode(int index)
    {
        var isConsumed = false;
        try
        {
            isConsumed = decode(tiles[index], tile => WaitForTurn(index) && consumer(tile));
        }
        finally
        {
            EndTurn(isConsumed);
        }
    }

    // Returns false if another tile has failed.
    private bool WaitForTurn(int index)
    {
        lock (_gate)
        {
            while (_consumed < index && !_hasFailed) Monitor.Wait(_gate);
            return !_hasFailed;
        }
    }

    private void EndTurn(bool isConsumed)
    {
        lock (_gate)
        {
            if (isConsumed) _consumed++;
            else _hasFailed = true;
            Monitor.PulseAll(_gate);
        }
    }
}
