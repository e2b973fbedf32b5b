using Millrace.Primitives.Files;

namespace Millrace.Hosting.Secrets;

/// <summary>
/// A key or token that is generated at first startup. It is stored in a file with mode 0600 until it has been printed,
/// so that a failed startup does not lose it. If stdout goes to a log, only the file path is printed, and the file
/// remains until the operator deletes it.
/// </summary>
internal sealed class FirstSecret(string path)
{
    // A marker that indicates that generation is in progress. It is never a valid secret.
    private const string PendingMarker = "unfinished";

    /// <summary>The path of the file.</summary>
    public string Path => path;

    /// <summary>The secret that has not been shown yet, or null if there is none.</summary>
    public string? Text => AtomicFile.Read(path) is { } text && text != PendingMarker ? text : null;

    /// <summary>Whether generation started but might not have completed.</summary>
    public bool IsUnfinished => AtomicFile.Read(path) == PendingMarker;

    /// <summary>Records that generation has started.</summary>
    /// <exception cref="IOException">The file cannot be written.</exception>
    public void Begin() => AtomicFile.Write(path, PendingMarker, AtomicFile.OwnerOnly);

    /// <summary>Saves the generated secret.</summary>
    /// <exception cref="IOException">The file cannot be written.</exception>
    public void Save(string text) => AtomicFile.Write(path, text, AtomicFile.OwnerOnly);

    /// <summary>
    /// Deletes the file if the secret itself was printed. If only the path was printed, the file remains.
    /// </summary>
    public void MarkShown()
    {
        if (!OutputLog.CapturesStdout()) Delete();
    }

    /// <summary>Deletes the file.</summary>
    public void Delete() => File.Delete(path);
}
