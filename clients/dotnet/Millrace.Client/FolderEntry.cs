namespace Millrace.Client;

/// <summary>An original or a folder in the listing of a folder.</summary>
/// <param name="Path">The complete path. That of a folder ends in a slash.</param>
/// <param name="Original">The original, or null for a folder.</param>
public sealed record FolderEntry(string Path, Original? Original);
