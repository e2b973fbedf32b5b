using System.Globalization;
using Millrace.Core.Usage;
using Millrace.Ledger.Sqlite;

namespace Millrace.Doctor;

/// <summary>Checks the remaining capacity of the embedded usage ledger.</summary>
internal static class LedgerDiagnostics
{
    private const long Mebibyte = 1L << 20;
    private const int WarningPercent = 75;

    /// <summary>Checks the size of the ledger file. Safe to call while another process writes to the file.</summary>
    /// <returns>An empty list if the file does not exist yet.</returns>
    public static IReadOnlyList<Finding> Run(SqliteLedger ledger)
    {
        try
        {
            return [Evaluate(ledger.GetSpaceUsage())];
        }
        catch (UsageLedgerException)
        {
            // The ledger check already reports this error.
            return [];
        }
    }

    private static Finding Evaluate(LedgerSpaceUsage room)
    {
        var percent = room.BytesUsed * 100 / room.BytesMax;
        var seen = string.Create(
            CultureInfo.InvariantCulture,
            $"{room.BytesUsed / Mebibyte} of {room.BytesMax / Mebibyte} MiB used ({percent}%)");
        return percent < WarningPercent
            ? Finding.Ok("ledger space", seen)
            : Finding.Warning(
                "ledger space", seen + ". When the ledger is full, new usage cannot be queried. Increase "
                + "Ledger:Sqlite:FileBytesMax or reduce Ledger:Sqlite:Keep");
    }
}
