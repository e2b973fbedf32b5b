namespace Millrace.WebConsole.Widgets;

/// <summary>The position in a list whose API returns only the cursor of the next page.</summary>
public sealed class CursorPages
{
    private readonly Stack<string> _cursors = new();

    /// <summary>The cursor of the current page, or an empty string on the first page.</summary>
    public string Cursor => _cursors.TryPeek(out var cursor) ? cursor : "";

    /// <summary>The cursor as a query parameter with a leading ampersand. Empty on the first page.</summary>
    public string Query => Cursor.Length == 0 ? "" : "&cursor=" + Uri.EscapeDataString(Cursor);

    public void GoForward(string cursor) => _cursors.Push(cursor);

    public void GoBack() => _cursors.TryPop(out _);

    public void Reset() => _cursors.Clear();
}
