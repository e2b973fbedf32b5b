using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace Millrace.Core.Jobs;

/// <summary>
/// Serializes job metadata as JSON for the object store. Each object has a version in the field <c>v</c>. Fields can be
/// added within a version, and older readers ignore them. A change in meaning requires a new version, which older
/// readers reject.
/// </summary>
public static class JobSerializer
{
    /// <summary>The format version that this build reads and writes.</summary>
    public const int Version = 1;

    /// <summary>
    /// The maximum size of a serialized object, in bytes. This fits 16 escaped transforms of the maximum length, with a
    /// margin.
    /// </summary>
    public const int BytesMax = 512 * 1024;

    public static byte[] Write(JobRecord record) =>
        JsonSerializer.SerializeToUtf8Bytes(JobRecordDto.From(record), JobJson.Default.JobRecordDto);

    public static byte[] Write(JobOutcome outcome) =>
        JsonSerializer.SerializeToUtf8Bytes(JobOutcomeDto.From(outcome), JobJson.Default.JobOutcomeDto);

    public static byte[] Write(JobClaim claim) =>
        JsonSerializer.SerializeToUtf8Bytes(JobClaimDto.From(claim), JobJson.Default.JobClaimDto);

    public static byte[] Write(IdempotencyEntry entry) =>
        JsonSerializer.SerializeToUtf8Bytes(IdempotencyEntryDto.From(entry), JobJson.Default.IdempotencyEntryDto);

    public static byte[] Write(DeadJob dead) =>
        JsonSerializer.SerializeToUtf8Bytes(DeadJobDto.From(dead), JobJson.Default.DeadJobDto);

    /// <summary>Parses a job record. Invalid input is reported in the result instead of by an exception.</summary>
    public static JobParseResult<JobRecord> ReadRecord(ReadOnlySpan<byte> text) =>
        Read(text, JobJson.Default.JobRecordDto, form => form.ToRecord());

    /// <summary>Parses a job outcome. Invalid input is reported in the result instead of by an exception.</summary>
    public static JobParseResult<JobOutcome> ReadOutcome(ReadOnlySpan<byte> text) =>
        Read(text, JobJson.Default.JobOutcomeDto, form => form.ToOutcome());

    /// <summary>Parses a job claim. Invalid input is reported in the result instead of by an exception.</summary>
    public static JobParseResult<JobClaim> ReadClaim(ReadOnlySpan<byte> text) =>
        Read(text, JobJson.Default.JobClaimDto, form => form.ToClaim());

    /// <summary>
    /// Parses an idempotency entry. Invalid input is reported in the result instead of by an exception.
    /// </summary>
    public static JobParseResult<IdempotencyEntry> ReadIdempotency(ReadOnlySpan<byte> text) =>
        Read(text, JobJson.Default.IdempotencyEntryDto, form => form.ToEntry());

    /// <summary>Parses a dead job entry. Invalid input is reported in the result instead of by an exception.</summary>
    public static JobParseResult<DeadJob> ReadDead(ReadOnlySpan<byte> text) =>
        Read(text, JobJson.Default.DeadJobDto, form => form.ToDead());

    private static JobParseResult<T> Read<TForm, T>(
        ReadOnlySpan<byte> text, JsonTypeInfo<TForm> type, Func<TForm, JobParseResult<T>> convert)
        where TForm : VersionedJobDto
        where T : class
    {
        if (text.Length > BytesMax) return new(null, $"The object is larger than {BytesMax} bytes.");
        try
        {
            var form = JsonSerializer.Deserialize(text, type);
            if (form is null) return new(null, "The JSON value is null.");
            return form.V == Version
                ? convert(form)
                : new(null, FormattableString.Invariant(
                    $"The format version is {form.V}, but this build only supports version {Version}."));
        }
        catch (JsonException exception)
        {
            return new(null, $"The JSON is invalid: {exception.Message}");
        }
    }
}

/// <summary>A parsed value, or the reason that parsing failed.</summary>
/// <param name="Value">The value, or null if parsing failed.</param>
/// <param name="Reason">A one-sentence error message for operators, or an empty string on success.</param>
public readonly record struct JobParseResult<T>(T? Value, string Reason)
    where T : class;
