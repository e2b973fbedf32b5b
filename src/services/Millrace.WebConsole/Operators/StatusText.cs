using System.Globalization;
using Millrace.Core.Status;
using Millrace.WebConsole.Widgets;

namespace Millrace.WebConsole.Operators;

/// <summary>Formats the values of a region's overview.</summary>
internal static class StatusText
{
    private const double RoundingScale = 100_000;
    private const double Tolerance = 1e-7;

    public static string Summarize(RegionOverview region) => region.Traffic is { } traffic
        ? $"{Rate(traffic.RequestsPerSecond)} requests/s · {Availability(region.Availability[0])}"
        : "No current data";

    /// <summary>Rounds down, so that 100% always means that nothing failed.</summary>
    public static string Availability(AvailabilityWindow window) => window.ClientAvailability switch
    {
        null => "No requests",
        1 => "100%",
        { } share => Format.Percent(Math.Floor((share * RoundingScale) + Tolerance) / RoundingScale, 3),
    };

    public static string Budget(AvailabilityWindow window) => window.ClientBudgetRemaining switch
    {
        null => "",
        < 0 => "Below the objective",
        { } left => $"{Format.Percent(left, 0)} of the error budget left",
    };

    public static string Window(AvailabilityWindow window) => window.Window switch
    {
        "5m" => "Last 5 minutes",
        "1h" => "Last hour",
        "30d" => "Last 30 days",
        var other => other,
    };

    public static string Rate(double perSecond) =>
        perSecond.ToString(perSecond < 100 ? "0.##" : "N0", CultureInfo.InvariantCulture);

    public static string Seconds(double? seconds) =>
        seconds is { } known ? Format.Duration(TimeSpan.FromSeconds(known)) : "–";
}
