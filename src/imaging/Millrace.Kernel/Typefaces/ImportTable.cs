using System.Globalization;
using System.Runtime.InteropServices;

namespace Millrace.Kernel.Typefaces;

/// <summary>Replaces functions that a loaded 64-bit ELF library imports. Other libraries are not affected.</summary>
internal static unsafe partial class ImportTable
{
    private const int RequestLinkMap = 2;
    private const int ProtectRead = 1;
    private const int ProtectWrite = 2;

    // Tags of the dynamic section (elf.h).
    private const long PltRelocationsSize = 2;
    private const long Strings = 5;
    private const long Symbols = 6;
    private const long Relocations = 7;
    private const long RelocationsSize = 8;
    private const long PltRelocations = 23;

    // The size of Elf64_Sym, whose first field is the offset of its name.
    private const int SymbolBytes = 24;

    /// <summary>Makes the library call the given functions instead of the imports with the same names.</summary>
    /// <param name="library">A handle from <c>dlopen</c>.</param>
    /// <returns>The number of table entries that were replaced.</returns>
    public static int Replace(nint library, IReadOnlyDictionary<string, nint> functions)
    {
        // The first fields of link_map are the load address, the name and the dynamic section.
        if (dlinfo(library, RequestLinkMap, out var map) != 0)
            throw new InvalidOperationException("dlinfo cannot describe a loaded library.");
        var tags = new Dictionary<long, nint>();
        for (var entry = (nint*)map[2]; entry[0] != 0; entry += 2) tags[entry[0]] = entry[1];
        var replaced = 0;
        foreach (var (table, size) in ((long, long)[])[(PltRelocations, PltRelocationsSize),
            (Relocations, RelocationsSize)])
        {
            var count = (int)(tags.GetValueOrDefault(size) / sizeof(Relocation));
            foreach (var relocation in new ReadOnlySpan<Relocation>((void*)tags.GetValueOrDefault(table), count))
            {
                if (relocation.Symbol == 0) continue;
                var name = tags[Strings] + *(int*)(tags[Symbols] + (relocation.Symbol * SymbolBytes));
                if (!functions.TryGetValue(Marshal.PtrToStringUTF8(name)!, out var function)) continue;
                Write(map[0] + relocation.Offset, function);
                replaced++;
            }
        }
        return replaced;
    }

    // The loader makes part of the table read-only, and that protection is restored after the write.
    private static void Write(nint address, nint value)
    {
        var page = address - (address % Environment.SystemPageSize);
        var wasWritable = IsWritable(address);
        if (!wasWritable) Protect(page, ProtectRead | ProtectWrite);
        *(nint*)address = value;
        if (!wasWritable) Protect(page, ProtectRead);
    }

    private static void Protect(nint page, int protection)
    {
        if (mprotect(page, (nuint)Environment.SystemPageSize, protection) != 0)
            throw new InvalidOperationException("mprotect cannot change the import table of a library.");
    }

    // Each line starts with "first-end permissions", and the lines are ordered by address.
    private static bool IsWritable(nint address) => File.ReadLines("/proc/self/maps")
        .Select(line => line.Split(['-', ' '], 3))
        .First(fields => (ulong)address < ulong.Parse(fields[1], NumberStyles.HexNumber, CultureInfo.InvariantCulture))
        [2][1] == 'w';

    [LibraryImport("libc")]
    private static partial int dlinfo(nint library, int request, out nint* result);

    [LibraryImport("libc")]
    private static partial int mprotect(nint address, nuint length, int protection);

    /// <summary>Elf64_Rela on a little-endian machine.</summary>
    [StructLayout(LayoutKind.Sequential)]
    private readonly record struct Relocation(nint Offset, int Type, int Symbol, long Addend);
}
