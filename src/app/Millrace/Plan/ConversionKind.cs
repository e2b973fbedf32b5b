using Millrace.Hosting;

namespace Millrace.Plan;

/// <summary>A typical conversion of a JPEG photo, with its cost on the project's benchmark machine.</summary>
/// <remarks>
/// The costs are from <c>./dev bench encoders --photos 12</c>, at the default quality and effort. An effort of 5 for
/// WebP, or 1 for AVIF, takes 2.5 to 4 times as long.
/// </remarks>
/// <param name="Format">The output format.</param>
/// <param name="Width">The output width in pixels.</param>
/// <param name="KernelMs">CPU time of a kernel.</param>
/// <param name="ResultKb">Size of the result, in kB.</param>
internal sealed record ConversionKind(string Format, int Width, double KernelMs, double ResultKb)
{
    /// <summary>All kinds. The first is the default.</summary>
    public static IReadOnlyList<ConversionKind> All { get; } =
    [
        new("jpeg", 300, new PlanFigures().KernelMs, new PlanFigures().ResultKb),
        new("jpeg", 1024, 23, 85),
        new("webp", 300, 10, 12),
        new("webp", 1024, 46, 77),
        new("avif", 300, 16, 12),
        new("avif", 1024, 87, 68),
        new("png", 300, 33, 129),
        new("png", 1024, 290, 1040),
    ];

    /// <summary>The names of all kinds, separated by commas.</summary>
    public static string Names => string.Join(", ", All.Select(kind => kind.Name));

    public string Name => FormattableString.Invariant($"{Format}-{Width}");

    public string Transform => FormattableString.Invariant($"width={Width}&format={Format}");

    /// <exception cref="UsageException">No kind has this name.</exception>
    public static ConversionKind Parse(string name) => All.FirstOrDefault(kind => kind.Name == name)
        ?? throw new UsageException($"--conversion: '{name}' is invalid. Use one of {Names}.");
}
