using Millrace.Configuration;
using Millrace.Edge.Delivery.Cache;
using Millrace.Hosting.SingleServer;

namespace Millrace.Doctor;

/// <summary>Checks that the disk of the image cache has enough free space for the cache to store results.</summary>
internal static class ImageCacheDiagnostics
{
    private const string Part = "image cache";

    /// <summary>Returns null if the disk cache is disabled or its directory has not been created yet.</summary>
    /// <param name="dataDirectory">The data directory of a single server, or null.</param>
    public static Finding? Run(IConfiguration settings, string? dataDirectory)
    {
        var section = settings.GetSection(ImageCacheOptions.Section);
        var options = section.Read<ImageCacheOptions>() ?? new();
        var path = section[nameof(options.Folder)]
            ?? (dataDirectory is null ? "" : DataDirectory.GetImageCachePath(dataDirectory));
        if (options.BytesMax == 0 || !Directory.Exists(path)) return null;
        var free = new DriveInfo(Path.GetFullPath(path)).AvailableFreeSpace;
        var state = FormattableString.Invariant($"{path}: {free >> 20} MiB free");
        return free > options.FreeBytesMin
            ? Finding.Ok(Part, state)
            : Finding.Warning(
                Part, state + ", which is less than Pictures:Cache:FreeBytesMin. Results are not cached on "
                + "disk, so they may be converted and billed repeatedly. Free up disk space or lower the setting");
    }
}
