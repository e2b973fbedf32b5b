using Millrace.Imaging.Formats;
using Millrace.Imaging.Formats.Probing;
using Millrace.Primitives.Files;

namespace Millrace.Convert;

/// <summary>Reads and writes images in files or on the standard streams.</summary>
internal static class ImageFile
{
    private const int FirstBytes = 4096;
    private const int BlockBytes = 128 * 1024;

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

    /// <summary>Writes one image, and returns when it is on the disk.</summary>
    public static async Task WriteAsync(string path, ReadOnlyMemory<byte> bytes, CancellationToken cancellationToken)
    {
        using var batch = new FileBatch();
        await WriteAsync(batch, path, bytes, onFinished: null, cancellationToken);
        await batch.FlushAsync();
    }

    /// <summary>Writes an image to stdout or to a file. Replaces only an image, or a file without data.</summary>
    public static async Task WriteAsync(
        FileBatch batch, string path, ReadOnlyMemory<byte> bytes, Action<Exception?>? onFinished,
        CancellationToken cancellationToken)
    {
        if (path == ConvertArguments.StandardStream)
        {
            await using var output = Console.OpenStandardOutput();
            await output.WriteAsync(bytes, cancellationToken);
            onFinished?.Invoke(null);
            return;
        }
        if (HasContent(path) && !IsReplaceable(path, bytes.Span))
            throw new IOException($"'{path}' is another kind of file, so it was not replaced. Specify another output.");
        await ReplaceAsync(batch, path, bytes, onFinished, cancellationToken);
    }

    /// <summary>Writes an image to a file, whatever that file contains.</summary>
    public static Task ReplaceAsync(
        FileBatch batch, string path, ReadOnlyMemory<byte> bytes, Action<Exception?>? onFinished,
        CancellationToken cancellationToken)
    {
        if (FileIdentity.FromPath(path) is { Kind: FileKind.Special })
            throw new IOException($"'{path}' is a device, a pipe or a socket. Specify a file, or - for stdout.");
        return batch.WriteAsync(path, bytes, onFinished, cancellationToken);
    }

    /// <summary>Returns whether a path leads to a regular file that is not empty.</summary>
    public static bool HasContent(string path) =>
        FileIdentity.FromPath(path) is { Kind: FileKind.Regular } && new FileInfo(path).Length > 0;

    // Millrace reads documents and videos too, but a picture is no newer version of one. A RAW file looks like a TIFF.
    private static bool IsReplaceable(string path, ReadOnlySpan<byte> replacement)
    {
        if (ImageFileExtensions.IsRaw(Path.GetExtension(path))) return false;
        if (DetectFormat(path) is not { } format) return HasOnlyZeros(path);
        return ImageFormats.OutputFormats.Contains(format) || format == HeaderProbe.DetectFormat(replacement);
    }

    // Some file systems leave such a file after a power failure.
    private static bool HasOnlyZeros(string path)
    {
        using var file = File.OpenRead(path);
        var block = new byte[BlockBytes];
        while (file.Read(block) is > 0 and var count)
        {
            if (block.AsSpan(0, count).ContainsAnyExcept((byte)0)) return false;
        }
        return true;
    }
}
