using Millrace.Client;

namespace Millrace.WebConsole.Originals;

/// <summary>Keeps the last deletion of a browser tab while the user opens other pages.</summary>
internal sealed class UndoState
{
    public Deletion? Last { get; set; }
}

/// <summary>A deletion that can be undone.</summary>
/// <param name="Filters">Select the entries that the deletion has added to the trash.</param>
internal sealed record Deletion(string Summary, IReadOnlyList<TrashFilter> Filters, DateTimeOffset ExpiresAt);
