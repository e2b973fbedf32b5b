namespace Millrace.Hosting.Secrets;

/// <summary>
/// A key or token that a first start makes. It stands in a file of mode 0600 until it has been shown, so that a start
/// that breaks off behind its making loses none. Shown means printed; where what is printed goes into a log, the file
/// is named instead, and stays until its reader deletes it.
/// </summary>
/// <param name="path">The file.</param>
internal sealed class FirstSecret(string path)
{
    // Nobody's key: it says that one is being made.
    private const string Begun = "unfinished";

    /// <summary>Where it stands.</summary>
    public string Path => path;

    /// <summary>What waits to be shown; null: nothing does.</summary>
    public string? Text => WholeFile.Read(path) is { } text && text != Begun ? text : null;

    /// <summary>Whether its making was begun, and may have broken off.</summary>
    public bool IsUnfinished => WholeFile.Read(path) == Begun;

    /// <summary>Notes that it is being made.</summary>
    /// <exception cref="IOException">It cannot be written.</exception>
    public void Begin() => WholeFile.Write(path, Begun, WholeFile.OwnerOnly);

    /// <summary>Keeps what was made.</summary>
    /// <exception cref="IOException">It cannot be written.</exception>
    public void Keep(string text) => WholeFile.Write(path, text, WholeFile.OwnerOnly);

    /// <summary>It was printed, or its file was named: then that stays.</summary>
    public void Told()
    {
        if (!OutputLog.TakesOutput()) Forget();
    }

    /// <summary>It needs not be shown any more.</summary>
    public void Forget() => File.Delete(path);
}
