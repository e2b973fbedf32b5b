using System.Collections.Immutable;
using System.Security.Cryptography;

namespace Millrace.Drills.PowerCut;

/// <summary>Creates images, and describes sets of them as dictionaries from a path to a hash.</summary>
internal static class DrillImages
{
    // The local store keeps a small object in its database, and a large one in a file.
    private const int SmallPadding = 16;
    private const int LargePadding = 70_000;

    private static readonly byte[] Pixel = Convert.FromBase64String(
        "iVBORw0KGgoAAAANSUhEUgAAAAEAAAABCAYAAAAfFcSJAAAADUlEQVR42mNk+M9QDwADhgGAWjR9awAAAABJRU5ErkJggg==");

    public static ImmutableDictionary<string, string> None => [];

    /// <summary>Returns a PNG file that differs from all others.</summary>
    public static byte[] Create(Random random)
    {
        var padding = new byte[random.Next(2) == 0 ? SmallPadding : LargePadding];
        random.NextBytes(padding);
        return [.. Pixel, .. padding];
    }

    public static string Hash(byte[] bytes) => Convert.ToHexStringLower(SHA256.HashData(bytes));

    /// <summary>Reads a directory, which need not exist. Drafts and records are hidden, and are omitted.</summary>
    public static ImmutableDictionary<string, string> Read(string directory) => !Directory.Exists(directory)
        ? None
        : Directory.EnumerateFiles(directory, "*", new EnumerationOptions { RecurseSubdirectories = true })
            .ToImmutableDictionary(
                file => Path.GetRelativePath(directory, file), file => Hash(File.ReadAllBytes(file)));

    /// <summary>Describes the paths that have neither their acknowledged state nor the one in doubt.</summary>
    public static IEnumerable<string> Compare(
        ImmutableDictionary<string, string> found, ImmutableDictionary<string, string> acknowledged,
        ImmutableDictionary<string, string> inDoubt)
    {
        foreach (var path in found.Keys.Union(acknowledged.Keys).Order(StringComparer.Ordinal))
        {
            var hash = found.GetValueOrDefault(path);
            if (hash == acknowledged.GetValueOrDefault(path) || hash == inDoubt.GetValueOrDefault(path)) continue;
            yield return hash is null ? $"'{path}' is missing." : $"'{path}' has outdated or incomplete content.";
        }

        // A moved image may have either path, but must have one.
        foreach (var hash in acknowledged.Values.Intersect(inDoubt.Values).Except(found.Values))
            yield return $"No path has the image {hash}.";
    }
}
