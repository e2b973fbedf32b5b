namespace Millrace.Imaging.Formats.Heif;

/// <summary>
/// Finds the AV1 tiles of an AVIF's primary image and of its first auxiliary image, which is usually alpha. An image
/// without a grid has no tiles.
/// </summary>
public static class AvifTiles
{
    public static bool Exist(byte[] bytes) => FindIds(bytes).Count > 0;

    /// <summary>Yields the same copy of the file once for each tile, with that tile as its primary image.</summary>
    public static IEnumerable<byte[]> SelectEach(byte[] bytes)
    {
        var copy = bytes.ToArray();
        HeifItems.UnhideAll(copy);
        foreach (var id in FindIds(bytes))
        {
            HeifRepair.SetPrimaryId(copy, id);
            yield return copy;
        }
    }

    private static HashSet<uint> FindIds(byte[] bytes)
    {
        var grids = HeifItems.FindIds(bytes, "grid"u8);
        if (grids.Count == 0 || HeifItems.ReadPrimaryId(bytes) is not { } primary) return [];
        var references = HeifItems.ReadReferences(bytes);
        var auxiliary = references.Where(one => one.Kind == "auxl" && one.To.Contains(primary));
        grids.IntersectWith(auxiliary.Select(one => one.From).Take(1).Append(primary));
        var tiles = HeifItems.FindIds(bytes, "av01"u8);
        tiles.IntersectWith(
            references.Where(one => one.Kind == "dimg" && grids.Contains(one.From)).SelectMany(one => one.To));
        return tiles;
    }
}
