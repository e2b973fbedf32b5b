using Millrace.Imaging.Transforms;

namespace Millrace.Kernel.Tests.Samples;

/// <summary>Common colors and assertions that compare colors.</summary>
internal static class ColorAssert
{
    public static Color Red { get; } = new(255, 0, 0);

    public static Color Green { get; } = new(0, 255, 0);

    public static Color Blue { get; } = new(0, 0, 255);

    public static Color White { get; } = new(255, 255, 255);

    public static Color Black { get; } = new(0, 0, 0);

    public static Color Clear { get; } = new(0, 0, 0, 0);

    /// <summary>
    /// Asserts that every channel is within the tolerance. For a transparent color, only alpha is compared.
    /// </summary>
    public static void Near(Color expected, Color actual, int tolerance = 2) =>
        Assert.True(IsNear(expected, actual, tolerance), $"Expected {expected}, found {actual}.");

    public static bool IsNear(Color a, Color b, int tolerance)
    {
        if (Math.Abs(a.Alpha - b.Alpha) > tolerance) return false;
        var far = Math.Max(Math.Abs(a.Red - b.Red), Math.Max(Math.Abs(a.Green - b.Green), Math.Abs(a.Blue - b.Blue)));
        return a.Alpha <= tolerance || far <= tolerance;
    }
}
