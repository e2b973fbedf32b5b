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

/// <summary>A deletion, a replacement or a move that can be undone.</summary>
internal sealed record UndoOffer(string Summary, Func<Library, Task<BatchOutcome>> UndoAsync)
{
    /// <summary>The time at which the trash drops the files, or null after a move.</summary>
    public DateTimeOffset? ExpiresAt { get; init; }

    /// <summary>The current path of the original, if exactly one was replaced or moved.</summary>
    public string? Path { get; init; }

    /// <summary>The path from which that original was moved.</summary>
    public string? PreviousPath { get; init; }

    /// <summary>The offer that applies again once the original is back at <see cref="PreviousPath"/>.</summary>
    public UndoOffer? Previous { get; init; }
}
