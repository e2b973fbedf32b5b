using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;

namespace Millrace.Core.Cells;

/// <summary>The two cells assigned to a tenant.</summary>
/// <param name="Primary">The cell that normally receives the tenant's tickets.</param>
/// <param name="Secondary">
/// The cell used while the primary is unhealthy. Equal to the primary if there is only one cell.
/// </param>
public readonly record struct CellPair(int Primary, int Secondary);

/// <summary>
/// Assigns tenants to cells (queue partitions) by rendezvous hashing: each cell gets a score for the tenant, and the
/// two cells with the highest scores are chosen. Adding a cell moves only the tenants for which the new cell is chosen.
/// The result is the same on every machine and in every build.
/// </summary>
public static class CellSelector
{
    /// <summary>Maximum number of cells in a region.</summary>
    public const int CellsMax = 256;

    private const int TenantBytesMax = 256;

    /// <summary>Returns the primary and secondary cell of a tenant.</summary>
    /// <param name="tenant">The tenant ID, at most 64 characters.</param>
    /// <param name="cells">The number of cells, from 1 to <see cref="CellsMax"/>.</param>
    public static CellPair GetCells(string tenant, int cells)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(cells, 1);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(cells, CellsMax);
        if (cells == 1) return new CellPair(0, 0);
        Span<byte> name = stackalloc byte[TenantBytesMax];
        var length = Encoding.UTF8.GetBytes(tenant, name[sizeof(int)..]) + sizeof(int);
        var (first, second) = ((Score: 0UL, Cell: -1), (Score: 0UL, Cell: -1));
        for (var cell = 0; cell < cells; cell++)
        {
            BinaryPrimitives.WriteInt32LittleEndian(name, cell);
            var drawn = (Score: ComputeScore(name[..length]), Cell: cell);
            if (first.Cell < 0 || drawn.Score > first.Score) (first, second) = (drawn, first);
            else if (second.Cell < 0 || drawn.Score > second.Score) second = drawn;
        }
        return new CellPair(first.Cell, second.Cell);
    }

    /// <summary>
    /// Selects the cell for the tenant's next ticket: the primary, unless only the secondary is healthy.
    /// </summary>
    public static int SelectCell(CellPair pair, Func<int, bool> isHealthy) =>
        isHealthy(pair.Primary) || !isHealthy(pair.Secondary) ? pair.Primary : pair.Secondary;

    private static ulong ComputeScore(ReadOnlySpan<byte> text)
    {
        Span<byte> hash = stackalloc byte[SHA256.HashSizeInBytes];
        SHA256.HashData(text, hash);
        return BinaryPrimitives.ReadUInt64LittleEndian(hash);
    }
}
