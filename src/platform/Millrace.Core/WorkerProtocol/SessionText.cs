using System.Globalization;

namespace Millrace.Core.WorkerProtocol;

/// <summary>
/// Formats and parses the messages of a worker session. The worker sends <c>hello</c> first, then <c>started</c> and
/// <c>left</c>. The edge sends <c>welcome</c> first, then <c>pace</c>.
/// </summary>
public static class SessionText
{
    /// <summary>The maximum message length, in characters.</summary>
    public const int LengthMax = 1024;

    private const char Divider = '\n';

    /// <summary>Formats the worker's first message.</summary>
    public static string Hello(WorkerIdentity worker) => string.Join(
        Divider, "hello", worker.Instance.ToString("N"), worker.Kernels.ToString(CultureInfo.InvariantCulture),
        Line(worker.Name), Line(worker.Build));

    /// <summary>Parses a <see cref="Hello"/> message. Returns null for any other text.</summary>
    public static WorkerIdentity? ReadHello(string text)
    {
        var lines = text.Split(Divider);
        return lines is ["hello", var instance, var kernels, { Length: > 0 } name, { Length: > 0 } build]
            && Guid.TryParseExact(instance, "N", out var id)
            && int.TryParse(kernels, NumberStyles.None, CultureInfo.InvariantCulture, out var count) && count > 0
            ? new WorkerIdentity(name, id, build, count)
            : null;
    }

    /// <summary>
    /// Formats the edge's first message, which carries the edge's current time for evaluating deadlines.
    /// </summary>
    public static string Welcome(DateTimeOffset now) =>
        string.Create(CultureInfo.InvariantCulture, $"welcome\n{now.ToUnixTimeMilliseconds()}");

    /// <summary>Parses a <see cref="Welcome"/> message. Returns null for any other text.</summary>
    public static DateTimeOffset? ReadWelcome(string text) =>
        text.Split(Divider) is ["welcome", var now]
        && long.TryParse(now, NumberStyles.None, CultureInfo.InvariantCulture, out var milliseconds)
        && milliseconds <= DateTimeOffset.MaxValue.ToUnixTimeMilliseconds()
            ? DateTimeOffset.FromUnixTimeMilliseconds(milliseconds)
            : null;

    /// <summary>Formats the message that reports that a kernel is receiving the ticket's image.</summary>
    public static string Started(Guid id) => "started\n" + id.ToString("N");

    /// <summary>Parses a <see cref="Started"/> message. Returns null for any other text.</summary>
    public static Guid? ReadStarted(string text) =>
        text.Split(Divider) is ["started", var id] && Guid.TryParseExact(id, "N", out var read) ? read : null;

    /// <summary>Formats the message that releases a claim when the HTTP release request has failed.</summary>
    public static string Left(Guid id) => "left\n" + id.ToString("N");

    /// <summary>Parses a <see cref="Left"/> message. Returns null for any other text.</summary>
    public static Guid? ReadLeft(string text) =>
        text.Split(Divider) is ["left", var id] && Guid.TryParseExact(id, "N", out var read) ? read : null;

    /// <summary>
    /// Formats the message that reports the worker's time per megapixel as a multiple of the fleet median for the same
    /// formats.
    /// </summary>
    public static string Pace(double ofMedian) =>
        string.Create(CultureInfo.InvariantCulture, $"pace\n{ofMedian:0.###}");

    /// <summary>Parses a <see cref="Pace"/> message. Returns null for any other text.</summary>
    public static double? ReadPace(string text) =>
        text.Split(Divider) is ["pace", var ratio]
        && double.TryParse(ratio, NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out var read)
            ? read
            : null;

    private static string Line(string text) => text.ReplaceLineEndings(" ");
}
