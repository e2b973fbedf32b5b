using System.Globalization;
using System.Runtime.InteropServices;
using NetVips;

namespace Millrace.Kernel.Pixels;

/// <summary>
/// Configures libvips for the kernel: one thread, no operation cache, and an allowlist of loaders. Also binds the
/// functions that NetVips lacks.
/// </summary>
internal static unsafe class Vips
{
    /// <summary>The resolution of an image that has none, in pixels per millimeter: 72 dpi.</summary>
    public const double DefaultResolution = 72 / 25.4;

    // The VipsDemandStyle of an image that libvips has copied to memory.
    private const int ThinStrips = 2;

    private static readonly string[] AllowedLoaders =
    [
        "VipsForeignLoadJpeg", "VipsForeignLoadPng", "VipsForeignLoadWebp", "VipsForeignLoadHeif",
        "VipsForeignLoadNsgif", "VipsForeignLoadTiff", "VipsForeignLoadSvg",
    ];

    private static nint Library;

    public static void Initialize()
    {
        if (!ModuleInitializer.VipsInitialized)
            throw new InvalidOperationException("libvips could not be loaded.", ModuleInitializer.Exception);
        Library = NativeLibrary.Load("libvips.so.42", typeof(Image).Assembly, searchPath: null);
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

    /// <summary>Opens a file in place, whereas NetVips would copy it. The array is pinned while it is needed.</summary>
    public static Image Load(byte[] file, string options = "", Enums.Access? access = null)
    {
        var source = Source.NewFromMemory(file);
        try
        {
            var image = Image.NewFromSource(source, options, access);
            image.OnPostClose += source.Dispose;
            return image;
        }
        catch
        {
            source.Dispose();
            throw;
        }
    }

    /// <summary>Like <see cref="Region.Fetch"/>, but returns native memory, which the caller must free.</summary>
    /// <exception cref="VipsException">The rows cannot be computed.</exception>
    public static nint Fetch(Region region, int top, int width, int height, out int length)
    {
        var fetch = (delegate* unmanaged<nint, int, int, int, int, nint*, nint>)Find("vips_region_fetch");
        nint size;
        var rows = fetch(region.DangerousGetHandle(), 0, top, width, height, &size);
        GC.KeepAlive(region);
        if (rows == 0) throw new VipsException("unable to fetch from region");
        length = checked((int)size);
        return rows;
    }

    /// <summary>Gives a new image in memory the properties and the metadata of an image of the same size.</summary>
    public static void CopyHeader(Image from, Image to)
    {
        var copy = (delegate* unmanaged<nint, int, nint*, int>)Find("vips_image_pipeline_array");
        var inputs = stackalloc nint[] { from.DangerousGetHandle(), 0 };
        var status = copy(to.DangerousGetHandle(), ThinStrips, inputs);
        GC.KeepAlive(from);
        GC.KeepAlive(to);
        if (status != 0) throw new VipsException("unable to copy the header");
    }

    /// <summary>Calls a function on one of libvips' threads. Returns false if that is impossible.</summary>
    public static bool TryExecute(delegate* unmanaged<nint, nint, void> function, nint argument)
    {
        var execute = (delegate* unmanaged<byte*, void*, nint, int>)Find("vips_thread_execute");
        fixed (byte* name = "helper\0"u8) return execute(name, function, argument) == 0;
    }

    private static nint Find(string name) => NativeLibrary.GetExport(Library, name);
}
