namespace Millrace.Doctor;

/// <summary>Whether the system's C library is new enough for kernels, which are native programs. Pure.</summary>
internal static class LibraryVersion
{
    private static readonly Version Oldest = new(2, 35);

    /// <summary>Judges what the library says of itself.</summary>
    /// <param name="told">For example <c>2.36</c>; null: there is no glibc.</param>
    public static Finding Judge(string? told) => (told, Version.TryParse(told, out var version)) switch
    {
        (null, _) => Finding.Bad("system", $"there is no glibc, as on Alpine: {Wanted}"),
        (_, true) when version >= Oldest => Finding.Well("system", $"glibc {told}"),
        _ => Finding.Bad("system", $"glibc {told} is too old: {Wanted}"),
    };

    private static string Wanted =>
        $"Millrace needs {Oldest} or newer; Debian 12 and Ubuntu 22.04 have it, and so does the container image";
}
