using Millrace.Core.Originals;

namespace Millrace.Originals;

/// <summary>One path, or all paths in a folder, in any Unicode form.</summary>
/// <param name="text">A path, or a folder with its final slash.</param>
public sealed class OriginalSelection(string text)
{
    /// <summary>The path or folder in its composed form.</summary>
    public string Text { get; } = OriginalPath.Normalize(text);

    /// <summary>A text that starts every form of the selected paths.</summary>
    internal string CommonPrefix => string.Concat(Text.TakeWhile(char.IsAscii));

    public bool Matches(string path)
    {
        var composed = OriginalPath.Normalize(path);
        return Text.EndsWith('/') ? composed.StartsWith(Text, StringComparison.Ordinal) : composed == Text;
    }
}
