using Millrace.Imaging.Formats;

namespace Millrace.Convert;

/// <summary>Images on disk, or on stdin and stdout.</summary>
internal static class ImageFile
{
    private const int FirstBytes = 4096;
    private const int BlockBytes = 128 * 1024;

    /// <summary>What a file is by its first bytes; null when it is no image, or cannot be read.</summary>
    public static ImageFormat? FormatOf(string path)
    {
        try
        {
            using var file = File.OpenRead(path);
            var bytes = new byte[FirstBytes];
            return HeaderProbe.Recognise(bytes.AsSpan(0, file.ReadAtLeast(bytes, FirstBytes, false)));
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            // Whoever converts it says why.
            return null;
        }
    }

    /// <summary>Reads a file, or stdin.</summary>
    /// <exception cref="IOException">It cannot be read, or is longer than allowed: then it is not read.</exception>
    public static async Task<byte[]> ReadAsync(string path, long bytesMax, CancellationToken cancellationToken)
    {
        await using var input = path == ConvertArguments.Standard ? Console.OpenStandardInput() : File.OpenRead(path);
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
                FormattableString.Invariant($"The image has more than the {bytesMax:N0} bytes that are allowed."));
        }
        return read.Length == read.Capacity ? read.GetBuffer() : read.ToArray();
    }

    /// <summary>
    /// Writes beside the target and renames, so that a file under the name asked for is always whole. One that is there
    /// is kept until the new one is on the disk, and the new one gets its mode.
    /// </summary>
    public static async Task WriteAsync(string path, ReadOnlyMemory<byte> bytes, CancellationToken cancellationToken)
    {
        if (path == ConvertArguments.Standard)
        {
            await using var output = Console.OpenStandardOutput();
            await output.WriteAsync(bytes, cancellationToken);
            return;
        }
        var folder = Path.GetDirectoryName(Path.GetFullPath(path))!;
        Directory.CreateDirectory(folder);
        var part = Path.Combine(folder, $".{Path.GetFileName(path)}.part");
        try
        {
            await File.WriteAllBytesAsync(part, bytes, cancellationToken);
            if (File.Exists(path)) TakePlaceOf(path, part);
            File.Move(part, path, overwrite: true);
        }
        catch
        {
            File.Delete(part);
            throw;
        }
    }

    // Without the flush a power cut could leave neither the old content nor the new one.
    private static void TakePlaceOf(string path, string part)
    {
        using var file = new FileStream(part, FileMode.Open, FileAccess.ReadWrite);
        file.Flush(flushToDisk: true);
        // Last: one that nobody may write cannot be opened for the flush.
        if (!OperatingSystem.IsWindows()) File.SetUnixFileMode(part, File.GetUnixFileMode(path));
    }
}
