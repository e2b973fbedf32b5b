using System.Text;

namespace Millrace.Harness.Load;

/// <summary>The photos of the test corpus, and poison images derived from them.</summary>
internal sealed class Photos(string root)
{
    private const string FaultMarker = "MILLRACE-FAULT:";
    private readonly byte[][] _all =
    [
        .. Directory.EnumerateFiles(Path.Combine(root, "tests/corpus"), "*.jpg").Order(StringComparer.Ordinal)
            .Select(File.ReadAllBytes),
    ];

    public int Count => _all.Length;

    /// <summary>The fastest photo to convert, for loads in which only the request rate matters.</summary>
    public byte[] Smallest => _all.MinBy(photo => photo.Length)!;

    public byte[] this[int index] => _all[index % _all.Length];

    /// <summary>
    /// Returns an image that triggers the named fault in the test kernel. Each variant has a different hash.
    /// </summary>
    public byte[] CreatePoisonImage(string fault, int variant) =>
        [.. _all[0], .. Encoding.ASCII.GetBytes($"variant {variant} {FaultMarker}{fault}")];
}
