using Millrace.Core.Poison;

namespace Millrace.Core.WorkerProtocol;

/// <summary>
/// The body of a request to <see cref="WorkerProtocolHttp.StrikesPath"/>: one serialized strike per line.
/// </summary>
public static class StrikeReport
{
    /// <summary>Maximum size of a report, in bytes.</summary>
    public const int BytesMax = PoisonRules.StrikesCountedMax * (PoisonEventSerializer.BytesMax + 1);

    private const byte Separator = (byte)'\n';

    /// <summary>Serializes the last <see cref="PoisonRules.StrikesCountedMax"/> of the given strikes.</summary>
    public static byte[] Write(IEnumerable<Strike> strikes) =>
    [
        .. strikes.TakeLast(PoisonRules.StrikesCountedMax)
            .SelectMany(strike => PoisonEventSerializer.Write(new PoisonEvent.Struck(strike)).Append(Separator)),
    ];

    /// <summary>Returns the strikes of a report, or null if any line is not a valid strike.</summary>
    public static IReadOnlyList<Strike>? Read(ReadOnlySpan<byte> report)
    {
        var strikes = new List<Strike>();
        var lines = report.TrimEnd(Separator);
        foreach (var line in lines.Split(Separator))
        {
            if (PoisonEventSerializer.Read(lines[line]).Value is not PoisonEvent.Struck struck) return null;
            strikes.Add(struck.Strike);
        }
        return strikes;
    }
}
