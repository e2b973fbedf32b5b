using System.Security.Cryptography;
using System.Text;
using Millrace.Imaging.Formats;
using Millrace.Imaging.Formats.Probing;
using Millrace.Primitives.Files;

namespace Millrace.Convert;

/// <summary>Reads and writes images in files or on the standard streams.</summary>
internal static class ImageFile
{
    private const int FirstBytes = 4096;
    private const int BlockBytes = 128 * 1024;
    private const int NameBytesMax = 255;
    private const string TemporarySuffix = ".part";

    /// <summary>
    /// Detects a file's format from its first bytes. Returns null if the file is not an image or cannot be read.
    /// </summary>
    public static ImageFormat? DetectFormat(string path)
    {
        try
        {
            using var file = File.OpenRead(path);
            var bytes = new byte[FirstBytes];
            return HeaderProbe.DetectFormat(bytes.AsSpan(0, file.ReadAtLeast(bytes, FirstBytes, false)));
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            // The error is reported later, when the file is converted.
            return null;
        }
    }

    /// <summary>Reads a file or stdin.</summary>
    /// <exception cref="IOException">The input cannot be read or exceeds <paramref name="bytesMax"/>.</exception>
    public static async Task<byte[]> ReadAsync(string path, long bytesMax, CancellationToken cancellationToken)
    {
        await using var input = path == ConvertArguments.StandardStream
            ? Console.OpenStandardInput()
            : File.OpenRead(path);
        var length = input.CanSeek ? input.Length : 0;
        using var read = new MemoryStream((int)Math.Min(length, bytesMax));
        var block = new byte[BlockBytes];
        while (length <= bytesMax && await input.ReadAsync(block, cancellationToken) is > 0 and var count)
        {
            await read.WriteAsync(block.AsMemory(0, count), cancellationToken);
            length = Math.Max(length, read.Length);
        }
        if (length > bytesMax)
        {
            throw new IOException(
                FormattableString.Invariant($"The image exceeds the size limit of {bytesMax:N0} bytes."));
        }
        return read.Length == read.Capacity ? read.GetBuffer() : read.ToArray();
    }

    /// <summary>Writes an image to stdout or to a file. Replaces only a file that is empty or is an image.</summary>
    public static async Task WriteAsync(string path, ReadOnlyMemory<byte> bytes, CancellationToken cancellationToken)
    {
        if (path == ConvertArguments.StandardStream)
        {
            await using var output = Console.OpenStandardOutput();
            await output.WriteAsync(bytes, cancellationToken);
            return;
        }
        var hasContent = FileIdentity.FromPath(path) is { Kind: FileKind.Regular } && new FileInfo(path).Length > 0;
        if (hasContent && !IsReplaceable(path, bytes.Span))
            throw new IOException($"'{path}' is another kind of file, so it was not replaced. Specify another output.");
        await ReplaceAsync(path, bytes, cancellationToken);
    }

    /// <summary>
    /// Writes an image atomically by writing a temporary file and renaming it. An existing file is replaced only after
    /// the new file is flushed to disk, and its permissions are preserved.
    /// </summary>
    public static async Task ReplaceAsync(string path, ReadOnlyMemory<byte> bytes, CancellationToken cancellationToken)
    {
        if (FileIdentity.FromPath(path) is { Kind: FileKind.Special })
            throw new IOException($"'{path}' is a device, a pipe or a socket. Specify a file, or - for stdout.");
        var folder = Path.GetDirectoryName(Path.GetFullPath(path))!;
        Directory.CreateDirectory(folder);
        using var draft = new DraftFile(Path.Combine(folder, GetTemporaryName(Path.GetFileName(path))));
        await draft.Stream.WriteAsync(bytes, cancellationToken);
        var isReplacement = File.Exists(path);
        if (isReplacement) CopyPermissions(path, draft.Stream.Name);

        // Without the flush, a power failure could lose both the old and the new content.
        draft.Publish(path, isReplacement ? Durability.OldOrNew : Durability.None);
    }

    /// <summary>Returns whether a file can be the incomplete output of a command that was killed.</summary>
    public static bool IsTemporary(string path) =>
        Path.GetFileName(path).StartsWith('.') && path.EndsWith(TemporarySuffix, StringComparison.Ordinal);

    // Millrace reads documents and videos too, but a picture is no newer version of one. A RAW file looks like a TIFF.
    private static bool IsReplaceable(string path, ReadOnlySpan<byte> replacement)
    {
        if (ImageFileExtensions.IsRaw(Path.GetExtension(path)) || DetectFormat(path) is not { } format) return false;
        return ImageFormats.OutputFormats.Contains(format) || format == HeaderProbe.DetectFormat(replacement);
    }

    // The name is the same in every run, so that the next run removes the file that a killed one left.
    private static string GetTemporaryName(string name) =>
        Encoding.UTF8.GetByteCount($".{name}{TemporarySuffix}") <= NameBytesMax
            ? $".{name}{TemporarySuffix}"
            : $".{System.Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(name)))}{TemporarySuffix}";

    private static void CopyPermissions(string path, string part)
    {
        if (OperatingSystem.IsWindows()) return;
        var mode = File.GetUnixFileMode(path);
        // On a FAT disk, all files have the same permissions, and an attempt to set them can fail.
        if (mode != File.GetUnixFileMode(part)) File.SetUnixFileMode(part, mode);
    }
}
