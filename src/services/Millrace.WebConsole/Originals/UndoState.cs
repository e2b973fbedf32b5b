using Millrace.Client;

namespace Millrace.WebConsole.Originals;

/// <summary>Keeps the last change of a browser tab that can be undone, while the user opens other pages.</summary>
internal sealed class UndoState
{
    public event Action? Changed;

    public UndoOffer? Last
    {
        get;
        set
        {
            field = value;
            Changed?.Invoke();
        }
    }

    /// <summary>The offer whose button has had the focus. It does not take the focus again on another page.</summary>
    public UndoOffer? Focused { get; set; }
}

/// <summary>A deletion or a replacement that can be undone.</summary>
/// <param name="RestoreAsync">Restores the entries that the change has added to the trash.</param>
internal sealed record UndoOffer(
    string Summary, DateTimeOffset ExpiresAt, Func<Library, Task<RestoreResult>> RestoreAsync)
{
    /// <summary>The path of the replaced original, or null after a deletion.</summary>
    public string? ReplacedPath { get; init; }
}
