using System.ComponentModel.DataAnnotations;

namespace Millrace.Ledger.Sqlite;

/// <summary>Settings for the embedded SQLite usage ledger. Configuration section: <c>Ledger:Sqlite</c>.</summary>
public sealed record SqliteLedgerOptions
{
    public const string Section = "Ledger:Sqlite";

    /// <summary>
    /// Directory that contains <c>ledger.db</c>. Created if it does not exist. Only one process can write to the
    /// ledger. Required, except with <c>millrace serve</c>, which ignores this setting and always uses <c>ledger</c> in
    /// its data directory.
    /// </summary>
    [Required] public string Folder { get; init; } = "";

    /// <summary>Retention period of usage rows. Range: 1 day to 10 years. Default: 400 days.</summary>
    [Range(typeof(TimeSpan), "1.00:00:00", "3660.00:00:00")]
    public TimeSpan Keep { get; init; } = TimeSpan.FromDays(400);

    /// <summary>
    /// Maximum size of the database file, in bytes. When the file is full, new usage cannot be queried, but conversions
    /// and billing continue; log event 8501 and <c>doctor</c> report the condition. Range: 1 MiB to 1 TiB. Default: 16
    /// GiB (about 100 million rows).
    /// </summary>
    [Range(1L << 20, 1L << 40)] public long FileBytesMax { get; init; } = 16L << 30;
}
