using System.Globalization;
using Millrace.Drills.History;
using Millrace.Harness.Load;

namespace Millrace.Drills.Loading;

/// <summary>Classifies replies for the history.</summary>
internal static class ReplyExtensions
{
    private static readonly HashSet<string> RejectionCodes =
        [Reply.NotSent, "stopping", "requests-full", "bytes-full", "wait-too-long", "shed"];

    /// <summary>Returns the entry type to record. A request has failed only if it provably had no effect.</summary>
    public static EntryType Classify(this Reply reply) => reply.Status switch
    {
        >= 200 and < 400 => EntryType.Ok,
        >= 400 and < 500 => EntryType.Fail,
        _ => RejectionCodes.Contains(reply.Code) ? EntryType.Fail : EntryType.Info,
    };

    /// <summary>Returns the entry that ends a request, with the status and the reason for a failure.</summary>
    public static HistoryEntry ToEntry(this Reply reply, HistoryEntry request) => request with
    {
        Type = reply.Classify(),
        Status = reply.Status.ToString(CultureInfo.InvariantCulture),
        Error = reply.Code,
        Detail = reply.Detail,
    };
}
