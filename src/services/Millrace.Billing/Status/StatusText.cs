using System.Globalization;
using Millrace.Billing.Sealing;

namespace Millrace.Billing.Status;

/// <summary>Formats the values in billing's messages to operators.</summary>
internal static class StatusText
{
    public static string FormatLoss(LostRecords lost) =>
        $"lost: {lost.Recorder}, epoch {FormatNumber(lost.Epoch)}, "
        + (lost.Ranges.Count > 0 ? $"sequences {string.Join(", ", lost.Ranges)}" : "no known missing records")
        + (lost.IsGivenUp ? ", epoch abandoned" : "") + $"; {lost.Reason} ({lost.Operator}, {FormatTime(lost.At)})";

    public static string FormatHour(DateTimeOffset hour) =>
        hour.UtcDateTime.ToString("yyyy-MM-dd'T'HH'Z'", CultureInfo.InvariantCulture);

    public static string FormatTime(DateTimeOffset time) =>
        time.UtcDateTime.ToString("yyyy-MM-dd'T'HH:mm:ss'Z'", CultureInfo.InvariantCulture);

    public static string FormatNumber(long number) => number.ToString(CultureInfo.InvariantCulture);
}
