namespace Millrace.Imaging.Text;

/// <summary>Finds which known name somebody probably meant by one that is not known.</summary>
public static class NearestName
{
    /// <summary>Longest name that is compared, characters; a longer one has no nearest.</summary>
    public const int LengthMax = 128;

    /// <summary>Shortest name that counts as a part of a longer one, characters.</summary>
    private const int PartLengthMin = 3;

    /// <summary>The nearest name, or null when none is near. The case of letters does not count.</summary>
    /// <remarks>
    /// A name is near when at most a third of its letters differ, or when one of the two is a part of the other. The
    /// cost is that of an edit distance for each known name: some microseconds.
    /// </remarks>
    public static string? Find(string wrong, IEnumerable<string> known)
    {
        ArgumentNullException.ThrowIfNull(wrong);
        ArgumentNullException.ThrowIfNull(known);
        if (wrong.Length is 0 or > LengthMax) return null;
        return known
            .Where(name => name.Length is > 0 and <= LengthMax)
            .Select(name => (Name: name, Edits: Edits(wrong, name)))
            .Where(one => IsNear(wrong, one.Name, one.Edits))
            .OrderBy(one => one.Edits).ThenBy(one => one.Name, StringComparer.Ordinal)
            .Select(one => one.Name)
            .FirstOrDefault();
    }

    /// <summary>The end of an error's text: a space and <c>Did you mean 'width'?</c>, or nothing.</summary>
    public static string Hint(string wrong, IEnumerable<string> known) =>
        Find(wrong, known) is { } name ? $" Did you mean '{name}'?" : "";

    private static bool IsNear(string wrong, string name, int edits) =>
        edits <= Math.Max(wrong.Length, name.Length) / 3 || IsPart(wrong, name) || IsPart(name, wrong);

    private static bool IsPart(string part, string whole) =>
        part.Length >= PartLengthMin && whole.Contains(part, StringComparison.OrdinalIgnoreCase);

    /// <summary>Letters to add, remove, replace or swap with their neighbour to make one name the other.</summary>
    internal static int Edits(string from, string to)
    {
        var rows = new int[3][];
        for (var i = 0; i < rows.Length; i++) rows[i] = new int[to.Length + 1];
        for (var column = 0; column <= to.Length; column++) rows[0][column] = column;
        for (var row = 1; row <= from.Length; row++) FillRow(from, to, row, rows);
        return rows[from.Length % 3][to.Length];
    }

    private static void FillRow(string from, string to, int row, int[][] rows)
    {
        var (now, last, beforeLast) = (rows[row % 3], rows[(row + 2) % 3], rows[(row + 1) % 3]);
        now[0] = row;
        for (var column = 1; column <= to.Length; column++)
        {
            var replaced = last[column - 1] + (Same(from[row - 1], to[column - 1]) ? 0 : 1);
            now[column] = Math.Min(replaced, Math.Min(last[column], now[column - 1]) + 1);
            if (IsSwap(from, to, row, column)) now[column] = Math.Min(now[column], beforeLast[column - 2] + 1);
        }
    }

    private static bool IsSwap(string from, string to, int row, int column) =>
        row > 1 && column > 1 && Same(from[row - 1], to[column - 2]) && Same(from[row - 2], to[column - 1]);

    private static bool Same(char one, char other) => char.ToUpperInvariant(one) == char.ToUpperInvariant(other);
}
