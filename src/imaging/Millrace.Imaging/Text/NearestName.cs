namespace Millrace.Imaging.Text;

/// <summary>Suggests a known name for a misspelled one.</summary>
public static class NearestName
{
    /// <summary>The maximum name length in characters. Longer names get no suggestion.</summary>
    public const int LengthMax = 128;

    /// <summary>The minimum length of a substring match, in characters.</summary>
    private const int PartLengthMin = 3;

    /// <summary>Returns the most similar known name, ignoring case, or null if no name is similar.</summary>
    /// <remarks>
    /// Two names are similar if at most a third of their characters differ, or if one contains the other. The method
    /// computes one edit distance per known name, which takes a few microseconds.
    /// </remarks>
    public static string? Find(string wrong, IEnumerable<string> known)
    {
        ArgumentNullException.ThrowIfNull(wrong);
        ArgumentNullException.ThrowIfNull(known);
        if (wrong.Length is 0 or > LengthMax) return null;
        return known
            .Where(name => name.Length is > 0 and <= LengthMax)
            .Select(name => (Name: name, Edits: GetEditDistance(wrong, name)))
            .Where(one => IsNear(wrong, one.Name, one.Edits))
            .OrderBy(one => one.Edits).ThenBy(one => one.Name, StringComparer.Ordinal)
            .Select(one => one.Name)
            .FirstOrDefault();
    }

    /// <summary>
    /// Returns a suffix for an error message, such as a space followed by <c>Did you mean 'width'?</c>, or an empty
    /// string if no name is similar.
    /// </summary>
    public static string Hint(string wrong, IEnumerable<string> known) =>
        Find(wrong, known) is { } name ? $" Did you mean '{name}'?" : "";

    private static bool IsNear(string wrong, string name, int edits) =>
        edits <= Math.Max(wrong.Length, name.Length) / 3 || IsSubstring(wrong, name) || IsSubstring(name, wrong);

    private static bool IsSubstring(string part, string whole) =>
        part.Length >= PartLengthMin && whole.Contains(part, StringComparison.OrdinalIgnoreCase);

    /// <summary>
    /// Computes the edit distance, counting insertions, deletions, substitutions and adjacent transpositions.
    /// </summary>
    internal static int GetEditDistance(string from, string to)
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
            var replaced = last[column - 1] + (EqualsIgnoreCase(from[row - 1], to[column - 1]) ? 0 : 1);
            now[column] = Math.Min(replaced, Math.Min(last[column], now[column - 1]) + 1);
            if (IsSwap(from, to, row, column)) now[column] = Math.Min(now[column], beforeLast[column - 2] + 1);
        }
    }

    private static bool IsSwap(string from, string to, int row, int column) =>
        row > 1 && column > 1 && EqualsIgnoreCase(from[row - 1], to[column - 2])
            && EqualsIgnoreCase(from[row - 2], to[column - 1]);

    private static bool EqualsIgnoreCase(char one, char other) =>
        char.ToUpperInvariant(one) == char.ToUpperInvariant(other);
}
