using System.Globalization;
using System.Text;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Millrace.Edge.Delivery.Cache;
using Millrace.Primitives.Files;

namespace Millrace.Edge.Delivery.Purges;

/// <summary>
/// Stores the position of the last purge that was applied to the disk cache. The file is in the cache directory, so it
/// is lost, copied and restored together with the entries. Losing it only causes purges to be applied again.
/// </summary>
internal sealed partial class PurgePositionFile(IOptions<ImageCacheOptions> options, ILogger<PurgePositionFile> log)
{
    public const string Name = "purge-position";

    private readonly string? _path = options.Value.IsOn ? Path.Combine(options.Value.Folder, Name) : null;

    /// <summary>Returns the position, or 0 if it is unknown.</summary>
    public long Read()
    {
        try
        {
            return File.Exists(_path) ? Parse(File.ReadAllText(_path)) ?? 0 : 0;
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            LogFailed(_path, exception.Message);
            return 0;
        }
    }

    public void Write(long position)
    {
        if (_path is null) return;
        try
        {
            Directory.CreateDirectory(options.Value.Folder);
            AtomicFile.Write(_path, Encoding.ASCII.GetBytes(Format(position)), Durability.None);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            LogFailed(_path, exception.Message);
        }
    }

    public static string Format(long position) => position.ToString(CultureInfo.InvariantCulture) + "\n";

    /// <summary>Returns null if the text is invalid. The final line break proves that it is not truncated.</summary>
    public static long? Parse(string text) => text.EndsWith('\n')
        && long.TryParse(text.AsSpan(..^1), NumberStyles.None, CultureInfo.InvariantCulture, out var position)
            ? position
            : null;

    [LoggerMessage(3130, LogLevel.Warning,
        "Cannot access {Path}, so earlier purges are applied again at startup: {Reason}")]
    private partial void LogFailed(string? path, string reason);
}
