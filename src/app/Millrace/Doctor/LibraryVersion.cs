namespace Millrace.Doctor;

/// <summary>Checks that the system's C library is recent enough for kernels, which are native executables.</summary>
internal static class LibraryVersion
{
    private static readonly Version MinimumVersion = new(2, 35);

    /// <summary>Evaluates a glibc version.</summary>
    /// <param name="reported">The reported version, for example <c>2.36</c>, or null if glibc is not installed.</param>
    public static Finding Evaluate(string? reported) => (reported, Version.TryParse(reported, out var version)) switch
    {
        (null, _) =>
            Finding.Error("system", $"glibc was not found (Alpine, for example, does not use it). {Requirement}"),
        (_, true) when version >= MinimumVersion => Finding.Ok("system", $"glibc {reported}"),
        _ => Finding.Error("system", $"glibc {reported} is too old. {Requirement}"),
    };

    private static string Requirement =>
        $"Millrace requires glibc {MinimumVersion} or later, as included in Debian 12, Ubuntu 22.04 and the container "
            + $"image";
}
