using System.Globalization;

namespace Millrace.Bench.Ceiling;

/// <summary>The mean time per request that one process spends in each serial section, under one kind of load.</summary>
/// <param name="Microseconds">The time by section. It is null if the section was not measured.</param>
internal sealed record SectionTimes(string Title, IReadOnlyDictionary<string, double?> Microseconds)
{
    public const string Pauses = "Garbage collection pauses";

    private const string NotMeasured = "not measured";

    /// <summary>The longest time, or null if any section was not measured.</summary>
    public double? Largest => Microseconds.Values.Contains(null) ? null : Microseconds.Values.Max();

    /// <summary>The requests per second at which the slowest section is always busy.</summary>
    public double? Ceiling => 1e6 / Largest;

    /// <param name="stacks">The managed methods of each sample of the process.</param>
    /// <param name="compiled">The methods that have run in the process.</param>
    /// <param name="sampleMicroseconds">The time per request that one sample stands for.</param>
    public static Dictionary<string, double?> Calculate(
        IEnumerable<SerialSection> sections, IReadOnlyList<IReadOnlyList<MethodName>> stacks,
        IReadOnlySet<MethodName> compiled, double sampleMicroseconds)
    {
        // The collector's and the compiler's threads have no managed frames, but most samples must.
        var areStacksReadable = stacks.Count(stack => stack.Count > 0) * 2 > stacks.Count;
        return sections.ToDictionary(section => section.Name, GetTime);

        double? GetTime(SerialSection section)
        {
            if (!areStacksReadable || section.Count(stacks, compiled) is not { } samples) return null;
            // No sample proves only that the time is below the resolution.
            return Math.Max(samples, 1) * sampleMicroseconds;
        }
    }

    /// <summary>Returns the rows of a table that has a column for each item.</summary>
    public static IEnumerable<object[]> ToRows(IReadOnlyList<SectionTimes> columns)
    {
        var names = columns.SelectMany(column => column.Microseconds.Keys).Distinct()
            .OrderBy(name => name == Pauses);
        foreach (var name in names) yield return [name, .. columns.Select(column => column.Format(name))];
        yield return ["**Largest**", .. columns.Select(column => FormatTime(column.Largest))];
        yield return ["**Ceiling, requests/s**", .. columns.Select(column => FormatRate(column.Ceiling))];
    }

    private string Format(string section) => Microseconds.TryGetValue(section, out var time) ? FormatTime(time) : "-";

    // Times are rounded up and rates down, so that neither is better than the measurement.
    private static string FormatTime(double? microseconds) => microseconds is { } time
        ? (Math.Ceiling(time * 10) / 10).ToString("0.0", CultureInfo.InvariantCulture)
        : NotMeasured;

    private static string FormatRate(double? perSecond) => perSecond is { } rate
        ? (Math.Floor(rate / 100) * 100).ToString("N0", CultureInfo.InvariantCulture)
        : NotMeasured;
}
