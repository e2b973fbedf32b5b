using Millrace.Core.Tickets;
using Millrace.Imaging.Conversions;

namespace Millrace.Edge.Dispatch;

/// <summary>Creates the outcomes for failures that the edge itself detects.</summary>
internal static class DispatchFailures
{
    public static ConversionOutcome Create(ConversionFailure failure) =>
        ConversionOutcome.From(failure, GetMessage(failure), default);

    /// <summary>Creates the outcome of a dispatched conversion. It names an alarm that blocked the ticket.</summary>
    public static ConversionOutcome Create(ConversionFailure failure, ConversionTiming timing, ITicketQueue queue)
    {
        var isNotQueued = failure is ConversionFailure.QueueFull or ConversionFailure.QueueUnavailable;
        var alarm = isNotQueued ? CellHealth.DescribeAlarm(queue.Health) : null;
        return ConversionOutcome.From(failure, alarm ?? GetMessage(failure), timing);
    }

    private static string GetMessage(ConversionFailure failure) => failure switch
    {
        ConversionFailure.Quarantined => "The image is quarantined because it has repeatedly crashed a kernel.",
        ConversionFailure.QueueFull => "The conversion queue is full.",
        ConversionFailure.QueueDeadline => "The conversion did not finish before the deadline.",
        ConversionFailure.QueueUnavailable => "The queue did not accept the conversion before the deadline.",
        ConversionFailure.WorkerLost => "Every worker that attempted the conversion failed or disconnected.",
        _ => "",
    };
}
