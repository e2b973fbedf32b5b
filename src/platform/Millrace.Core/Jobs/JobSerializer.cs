using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Millrace.Primitives;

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
    public static Result<JobRecord, string> ReadRecord(ReadOnlySpan<byte> text) =>
        Read(text, JobJson.Default.JobRecordDto, form => form.ToRecord());

    /// <summary>Parses a job outcome. Invalid input is reported in the result instead of by an exception.</summary>
    public static Result<JobOutcome, string> ReadOutcome(ReadOnlySpan<byte> text) =>
        Read(text, JobJson.Default.JobOutcomeDto, form => form.ToOutcome());

    /// <summary>Parses a job claim. Invalid input is reported in the result instead of by an exception.</summary>
    public static Result<JobClaim, string> ReadClaim(ReadOnlySpan<byte> text) =>
        Read(text, JobJson.Default.JobClaimDto, form => form.ToClaim());

    /// <summary>
    /// Parses an idempotency entry. Invalid input is reported in the result instead of by an exception.
    /// </summary>
    public static Result<IdempotencyEntry, string> ReadIdempotency(ReadOnlySpan<byte> text) =>
        Read(text, JobJson.Default.IdempotencyEntryDto, form => form.ToEntry());

    /// <summary>Parses a dead job entry. Invalid input is reported in the result instead of by an exception.</summary>
    public static Result<DeadJob, string> ReadDead(ReadOnlySpan<byte> text) =>
        Read(text, JobJson.Default.DeadJobDto, form => form.ToDead());

    private static Result<T, string> Read<TForm, T>(
        ReadOnlySpan<byte> text, JsonTypeInfo<TForm> type, Func<TForm, Result<T, string>> convert)
        where TForm : VersionedJobDto
        where T : class
    {
        if (text.Length > BytesMax) return $"The object is larger than {BytesMax} bytes.";
        try
        {
            var form = JsonSerializer.Deserialize(text, type);
            if (form is null) return "The JSON value is null.";
            return form.V == Version
                ? convert(form)
                : FormattableString.Invariant(
                    $"The format version is {form.V}, but this build only supports version {Version}.");
        }
        catch (JsonException exception)
        {
            return $"The JSON is invalid: {exception.Message}";
        }
    }
}
