using System.Globalization;
using NetVips;

namespace Millrace.Kernel.Pixels;

/// <summary>Configures libvips for the kernel: one thread, no operation cache, and an allowlist of loaders.</summary>
internal static class Vips
{
    /// <summary>The resolution of an image that has none, in pixels per millimeter: 72 dpi.</summary>
    public const double DefaultResolution = 72 / 25.4;

    private static readonly string[] AllowedLoaders =
    [
        "VipsForeignLoadJpeg", "VipsForeignLoadPng", "VipsForeignLoadWebp", "VipsForeignLoadHeif",
        "VipsForeignLoadNsgif", "VipsForeignLoadTiff", "VipsForeignLoadSvg",
    ];

    public static void Initialize()
    {
        if (!ModuleInitializer.VipsInitialized)
            throw new InvalidOperationException("libvips could not be loaded.", ModuleInitializer.Exception);
        NetVips.NetVips.Concurrency = 1;
        Cache.Max = 0;
        NetVips.NetVips.BlockUntrusted = true;
        Operation.Block("VipsForeignLoad", true);
        foreach (var loader in AllowedLoaders)
        {
            Operation.Block(loader, false);
        }
    }

    public static string GetVersion() => string.Join(
        '.',
        Enumerable.Range(0, 3).Select(part => NetVips.NetVips.Version(part).ToString(CultureInfo.InvariantCulture)));
}
