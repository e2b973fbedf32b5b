using System.Runtime.InteropServices;

namespace Millrace.Kernel.Typefaces;

/// <summary>
/// Finds the words of Thai, which has no spaces between them, with the system's libthai. The bundled Pango lacks it.
/// </summary>
internal static unsafe class ThaiWords
{
    private const string ZeroWidthSpace = "\u200B";

    private static nint Dictionary;
    private static delegate* unmanaged<nint, int*, int*, nuint, int> FindBreaks;

    public static bool IsAvailable => Dictionary != 0;

    /// <summary>Loads the library and its dictionary, if they are installed.</summary>
    public static void Load()
    {
        if (!NativeLibrary.TryLoad("libthai.so.0", out var library)) return;
        if (!NativeLibrary.TryGetExport(library, "th_brk_wc_find_breaks", out var findBreaks)) return;
        FindBreaks = (delegate* unmanaged<nint, int*, int*, nuint, int>)findBreaks;
        Dictionary = ((delegate* unmanaged<nint, nint>)NativeLibrary.GetExport(library, "th_brk_new"))(0);
    }

    /// <summary>Inserts a zero-width space between the words of a run of Thai letters.</summary>
    public static string Separate(string run)
    {
        if (!IsAvailable) return run;
        int[] letters = [.. run.Select(letter => (int)letter), 0];
        var breaks = new int[run.Length];
        int count;
        fixed (int* text = letters, positions = breaks)
            count = FindBreaks(Dictionary, text, positions, (nuint)breaks.Length);
        for (var i = count - 1; i >= 0; i--) run = run.Insert(breaks[i], ZeroWidthSpace);
        return run;
    }
}
