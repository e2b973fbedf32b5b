using System.Globalization;

namespace Millrace.Drills.Reporting;

/// <summary>
/// Appends one tab-separated line per drill, with <c>drill:NAME</c>, the verdict and the duration in seconds. The
/// script that runs all checks reads this file.
/// </summary>
/// <param name="path">The file, which is created if necessary. If null, nothing is written.</param>
internal sealed class ResultFile(string? path)
{
    /// <summary>Appends the result of a drill.</summary>
    public void Add(string drill, string verdict, TimeSpan took)
    {
        if (path is null) return;
        File.AppendAllText(
            path, string.Create(CultureInfo.InvariantCulture, $"drill:{drill}\t{verdict}\t{took.TotalSeconds:0}\n"));
    }
}
