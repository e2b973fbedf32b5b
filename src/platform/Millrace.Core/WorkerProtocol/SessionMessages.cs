using System.Globalization;

namespace Millrace.Core.WorkerProtocol;

/// <summary>
/// Formats and parses the messages of a worker session. The worker sends <c>hello</c> first, then <c>started</c> and
/// <c>left</c>. The edge sends <c>welcome</c> first, then <c>pace</c>.
/// </summary>
public static class SessionMessages
{
    /// <summary>The maximum message length, in characters.</summary>
    public const int LengthMax = 1024;

    private const char Separator = '\n';

    /// <summary>Formats the worker's first message.</summary>
    public static string FormatHello(WorkerIdentity worker) => string.Join(
        Separator, "hello", worker.Instance.ToString("N"), worker.Kernels.ToString(CultureInfo.InvariantCulture),
        ToSingleLine(worker.Name), ToSingleLine(worker.Build));

    /// <summary>Parses a <see cref="FormatHello"/> message. Returns null for any other text.</summary>
    public static WorkerIdentity? ParseHello(string text)
    {
        var lines = text.Split(Separator);
        return lines is ["hello", var instance, var kernels, { Length: > 0 } name, { Length: > 0 } build]
            && Guid.TryParseExact(instance, "N", out var id)
            && int.TryParse(kernels, NumberStyles.None, CultureInfo.InvariantCulture, out var count) && count > 0
            ? new WorkerIdentity(name, id, build, count)
            : null;
    }

    /// <summary>
    /// Formats the edge's first message, which carries the edge's current time for evaluating deadlines.
    /// </summary>
    public static string FormatWelcome(DateTimeOffset now) =>
        string.Create(CultureInfo.InvariantCulture, $"welcome\n{now.ToUnixTimeMilliseconds()}");

    /// <summary>Parses a <see cref="FormatWelcome"/> message. Returns null for any other text.</summary>
    public static DateTimeOffset? ParseWelcome(string text) =>
        text.Split(Separator) is ["welcome", var now]
        && long.TryParse(now, NumberStyles.None, CultureInfo.InvariantCulture, out var milliseconds)
        && milliseconds <= DateTimeOffset.MaxValue.ToUnixTimeMilliseconds()
            ? DateTimeOffset.FromUnixTimeMilliseconds(milliseconds)
            : null;

    /// <summary>Formats the message that reports that a kernel is receiving the ticket's image.</summary>
    public static string FormatStarted(Guid id) => "started\n" + id.ToString("N");

    /// <summary>Parses a <see cref="FormatStarted"/> message. Returns null for any other text.</summary>
    public static Guid? ParseStarted(string text) =>
        text.Split(Separator) is ["started", var id] && Guid.TryParseExact(id, "N", out var read) ? read : null;

    /// <summary>Formats the message that releases a claim when the HTTP release request has failed.</summary>
    public static string FormatLeft(Guid id) => "left\n" + id.ToString("N");

    /// <summary>Parses a <see cref="FormatLeft"/> message. Returns null for any other text.</summary>
    public static Guid? ParseLeft(string text) =>
        text.Split(Separator) is ["left", var id] && Guid.TryParseExact(id, "N", out var read) ? read : null;

    /// <summary>
    /// Formats the message that reports the worker's time per megapixel as a multiple of the fleet median for the same
    /// formats.
    /// </summary>
    public static string FormatPace(double ofMedian) =>
        string.Create(CultureInfo.InvariantCulture, $"pace\n{ofMedian:0.###}");

    /// <summary>Parses a <see cref="FormatPace"/> message. Returns null for any other text.</summary>
    public static double? ParsePace(string text) =>
        text.Split(Separator) is ["pace", var ratio]
        && double.TryParse(ratio, NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out var read)
            ? read
            : null;

    private static string ToSingleLine(string text) => text.ReplaceLineEndings(" ");
}
