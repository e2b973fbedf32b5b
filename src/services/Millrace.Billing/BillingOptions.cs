using System.ComponentModel.DataAnnotations;

namespace Millrace.Billing;

/// <summary>Settings for sealing and billing usage. Configuration section: <c>Billing</c>.</summary>
public sealed record BillingOptions
{
    public const string Section = "Billing";

    /// <summary>
    /// Local directory for segments that are being aggregated and for DuckDB spill files. Needs free space of about
    /// twice the size of the largest hour's segments. The contents are temporary and need no backup. Required.
    /// </summary>
    [Required(ErrorMessage = "Billing:WorkFolder is required. Set it to a local directory with enough free space for "
        + "one hour of usage segments.")]
    public string? WorkFolder { get; init; }

    /// <summary>Memory limit for DuckDB, in MiB. Range: 128 to 1,048,576. Default: 1,024.</summary>
    [Range(128, 1 << 20)] public int MemoryMebibytes { get; init; } = 1024;

    /// <summary>Number of threads that aggregate usage. Range: 0 to 1,024. Default: 0 (one per processor).</summary>
    [Range(0, 1024)] public int Threads { get; init; }

    /// <summary>
    /// Minimum delay after the end of an hour before its usage is sealed (finalized). The delay gives edges and workers
    /// that have just started time to register. Range: 0 to 7 days. Default: 15 minutes.
    /// </summary>
    [Range(typeof(TimeSpan), "00:00:00", "7.00:00:00")]
    public TimeSpan SealDelay { get; init; } = TimeSpan.FromMinutes(15);

    /// <summary>
    /// How long after the end of an hour late usage files (segments) for that hour are still accepted. Usage that
    /// arrives later is not billed. Range: 1 hour to 400 days. Default: 35 days.
    /// </summary>
    [Range(typeof(TimeSpan), "01:00:00", "400.00:00:00")]
    public TimeSpan LateWindow { get; init; } = TimeSpan.FromDays(35);

    /// <summary>Maximum number of objects that are read or written concurrently. Range: 1 to 256. Default: 8.</summary>
    [Range(1, 256)] public int StoreParallelism { get; init; } = 8;

    /// <summary>
    /// How often the <c>bill</c> role checks for hours to seal. Range: 1 second to 1 day. Default: 5 minutes.
    /// </summary>
    [Range(typeof(TimeSpan), "00:00:01", "1.00:00:00")]
    public TimeSpan Interval { get; init; } = TimeSpan.FromMinutes(5);

    /// <summary>
    /// How long the management API waits for a store or ledger when it reads usage, invoices or the billing status.
    /// Range: 1 second to 10 minutes. Default: 20 seconds.
    /// </summary>
    [Range(typeof(TimeSpan), "00:00:01", "00:10:00")]
    public TimeSpan ReportTimeout { get; init; } = TimeSpan.FromSeconds(20);

    /// <summary>
    /// The issuer of the invoices, such as a company's name, address and tax number on separate lines. Maximum length:
    /// 1,000 characters. Default: <c>Millrace</c>.
    /// </summary>
    [Required, StringLength(1000, MinimumLength = 1)] public string Seller { get; init; } = "Millrace";

    /// <summary>
    /// Prefix of invoice numbers: up to 8 ASCII letters, digits or hyphens. Changing the prefix does not restart the
    /// numbering. Default: <c>M</c>.
    /// </summary>
    [RegularExpression("^[A-Za-z0-9-]{0,8}$",
        ErrorMessage = "Billing:NumberPrefix must consist of at most 8 letters, digits or hyphens.")]
    public string NumberPrefix { get; init; } = "M";

    /// <summary>The path of the command's <see cref="RunDirectory"/>, or null if it has none.</summary>
    internal string? RunFolder { get; init; }

    /// <summary>The directory for files that no other command may change.</summary>
    internal string TemporaryFolder => RunFolder ?? WorkFolder!;
}
