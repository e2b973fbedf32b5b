using System.Globalization;
using Millrace.Core.Usage;
using Millrace.Ledger.Sqlite;

namespace Millrace.Doctor;

/// <summary>Looks at how much room the embedded usage ledger has left.</summary>
internal static class LedgerDiagnostics
{
    private const long Mebibyte = 1L << 20;
    private const int PercentPoor = 75;

    /// <summary>Reads the size of its file; whoever writes it meanwhile.</summary>
    /// <returns>Nothing where there is no file yet.</returns>
    public static IReadOnlyList<Finding> Run(SqliteLedger ledger)
    {
        try
        {
            return [Judge(ledger.Room())];
        }
        catch (UsageLedgerException)
        {
            // The examination of the ledger itself says why.
            return [];
        }
    }

    private static Finding Judge(LedgerRoom room)
    {
        var percent = room.BytesUsed * 100 / room.BytesMax;
        var seen = string.Create(
            CultureInfo.InvariantCulture,
            $"{room.BytesUsed / Mebibyte} of {room.BytesMax / Mebibyte} MiB are used, {percent} %");
        return percent < PercentPoor
            ? Finding.Well("room of ledger", seen)
            : Finding.Poor("room of ledger", seen + ": when it is full, usage of later days cannot be looked at. Raise "
                + "Ledger:Sqlite:FileBytesMax, or shorten Ledger:Sqlite:Keep");
    }
}
