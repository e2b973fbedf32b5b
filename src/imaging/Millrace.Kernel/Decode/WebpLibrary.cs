using System.Runtime.InteropServices;

namespace Millrace.Kernel.Decode;

/// <summary>The system's libwebp, version 1.2 or later.</summary>
internal static unsafe class WebpLibrary
{
    private static nint Library;

    /// <summary>The library's version, or null if it is not installed. Set by <see cref="Load"/>.</summary>
    public static Version? Version { get; private set; }

    /// <summary>Loads the library if it is installed.</summary>
    /// <exception cref="NotSupportedException">The version is not supported.</exception>
    public static void Load()
    {
        Library = SystemLibrary.Load("libwebp.so.7");
        if (Library == 0) return;
        var number = ((delegate* unmanaged<int>)Find("WebPGetDecoderVersion"))();
        Version = new(number >> 16, (number >> 8) & 0xFF, number & 0xFF);
        SystemLibrary.CheckVersion(Version, new(1, 2), new(2, 0));
    }

    public static nint Find(string name) => NativeLibrary.GetExport(Library, name);
}
