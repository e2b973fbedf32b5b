using System.ComponentModel.DataAnnotations;
using Microsoft.Extensions.Options;

namespace Millrace.Management.Store;

/// <summary>Settings for the management database. Configuration section: <c>Management:Store</c>.</summary>
public sealed record StoreOptions
{
    public const string Section = "Management:Store";

    /// <summary>
    /// Path of the embedded SQLite database, for a single process. Set either this or <see cref="Postgres"/>, but not
    /// both.
    /// </summary>
    public string File { get; init; } = "";

    /// <summary>
    /// PostgreSQL connection string, for any number of replicas. Omit the password if <see cref="PasswordFile"/> is
    /// set.
    /// </summary>
    public string Postgres { get; init; } = "";

    /// <summary>
    /// Path of a file whose first line is the PostgreSQL password. It is read for every new connection. Default: empty
    /// (the connection string is used as is).
    /// </summary>
    public string PasswordFile { get; init; } = "";

    /// <summary>
    /// Path of the key file (64 hexadecimal digits) used to encrypt webhook secrets and URL signing pairs in the
    /// database. The file is created if it does not exist, and the database cannot be opened without it. Back it up
    /// separately from the database. All replicas must use the same key.
    /// </summary>
    [Required] public string SealFile { get; init; } = "";

    /// <summary>
    /// Timeout for a SQL statement, for waiting on earlier changes, and for an idle PostgreSQL transaction. Range: 1 s
    /// to 5 min. Default: 15 s.
    /// </summary>
    [Range(typeof(TimeSpan), "00:00:01", "00:05:00")]
    public TimeSpan StatementTimeout { get; init; } = TimeSpan.FromSeconds(15);

    /// <summary>
    /// Maximum time to wait at startup for PostgreSQL to become available or for another process to finish migrating.
    /// Range: 1 s to 1 h. Default: 2 min.
    /// </summary>
    [Range(typeof(TimeSpan), "00:00:01", "01:00:00")]
    public TimeSpan StartTimeout { get; init; } = TimeSpan.FromMinutes(2);

    /// <summary>
    /// How long purging is paused after startup or a system clock jump, to leave time to notice an incorrect clock.
    /// Range: 0 to 7 days. Default: 1 h.
    /// </summary>
    [Range(typeof(TimeSpan), "00:00:00", "7.00:00:00")]
    public TimeSpan ClockRest { get; init; } = TimeSpan.FromHours(1);

    /// <summary>
    /// Grace period during which a deleted tenant can be restored. Range: 0 to 365 days. Default: 30 days.
    /// </summary>
    [Range(typeof(TimeSpan), "00:00:00", "365.00:00:00")]
    public TimeSpan DeletionGrace { get; init; } = TimeSpan.FromDays(30);

    /// <summary>
    /// How long the feed retains tombstones for removed entries. A reader that is offline for longer must load a full
    /// snapshot. Range: 1 h to 365 days. Default: 7 days.
    /// </summary>
    [Range(typeof(TimeSpan), "01:00:00", "365.00:00:00")]
    public TimeSpan RemovalsKept { get; init; } = TimeSpan.FromDays(7);

    /// <summary>Maximum number of active API keys per tenant. Range: 1 to 1,000. Default: 20.</summary>
    [Range(1, 1_000)] public int KeysMax { get; init; } = 20;

    /// <summary>
    /// Number of cache purges in the last minute at which a tenant's own purge requests are rejected. Operators are not
    /// limited. Range: 1 to 600. Default: 60.
    /// </summary>
    [Range(1, 600)] public int PurgesPerMinute { get; init; } = 60;

    /// <summary>
    /// Number of cache purges that the feed retains. An edge that has missed older purges discards everything that was
    /// cached before them. Range: 1 to 1,000,000. Default: 100,000.
    /// </summary>
    [Range(1, 1_000_000)] public int PurgesKept { get; init; } = 100_000;

    /// <summary>
    /// Interval at which usage is compared with the tenants' budgets. Each comparison queries the ledgers for every
    /// tenant that has a budget. Range: 1 s to 1 h. Default: 15 s.
    /// </summary>
    [Range(typeof(TimeSpan), "00:00:01", "01:00:00")]
    public TimeSpan BudgetInterval { get; init; } = TimeSpan.FromSeconds(15);

    /// <summary>
    /// Interval for polling for changes made by other replicas. Range: 50 ms to 10 s. Default: 250 ms.
    /// </summary>
    [Range(typeof(TimeSpan), "00:00:00.050", "00:00:10")]
    public TimeSpan PollInterval { get; init; } = TimeSpan.FromMilliseconds(250);

    /// <summary>
    /// Time without contact after which an edge is no longer counted as live. Range: 3 s to 10 min. Default: 60 s.
    /// </summary>
    [Range(typeof(TimeSpan), "00:00:03", "00:10:00")]
    public TimeSpan ReaderLifetime { get; init; } = TimeSpan.FromSeconds(60);

    /// <summary>Describes the database without revealing the connection string.</summary>
    public override string ToString() => File.Length > 0 ? File : "PostgreSQL";
}

/// <summary>Validates that exactly one database is configured.</summary>
internal sealed class StoreKindCheck : IValidateOptions<StoreOptions>
{
    public ValidateOptionsResult Validate(string? name, StoreOptions options) =>
        (options.File.Length > 0) == (options.Postgres.Length > 0)
            ? ValidateOptionsResult.Fail("Set exactly one of Management:Store:File and Management:Store:Postgres.")
            : ValidateOptionsResult.Success;
}
