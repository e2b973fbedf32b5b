using System.Security.Cryptography;
using System.Text;

namespace Millrace.Reference.Tests.Examples;

/// <summary>An example that is shown with its resulting image.</summary>
/// <param name="Text">The options of an image URL, or the query string of an upload.</param>
/// <param name="Note">An explanation in Markdown.</param>
/// <param name="Source">The name of a file that <see cref="ExampleSources"/> creates.</param>
internal sealed record Example(string Text, string Note = "", string Source = ExampleSources.Photo)
{
    public bool IsUpload => Text.Contains('=', StringComparison.Ordinal);

    /// <summary>
    /// The image's file name without its extension. The name is a hash, so a changed example needs a new image.
    /// </summary>
    public string FileStem =>
        System.Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes($"{Source} {Text}")))[..10];
}
