using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace Millrace.Core.Jobs;

/// <summary>
/// Serializes job metadata as JSON for the object store. Each object has a version in the field <c>v</c>. Fields can be
/// added within a version, and older readers ignore them. A change in meaning requires a new version, which older
/// readers reject.
/// </summary>
public static class JobText
{
    /// <summary>The format version that this build reads and writes.</summary>
    public const int Version = 1;

    /// <summary>
    /// The maximum size of a serialized object, in bytes. This fits 16 escaped transforms of the maximum length, with a
    /// margin.
    /// </summary>
    public const int BytesMax = 512 * 1024;

    public static byte[] Write(JobRecord record) =>
        JsonSerializer.SerializeToUtf8Bytes(RecordForm.Of(record), JobJson.Default.RecordForm);

    public static byte[] Write(JobOutcome outcome) =>
        JsonSerializer.SerializeToUtf8Bytes(OutcomeForm.Of(outcome), JobJson.Default.OutcomeForm);

    public static byte[] Write(JobClaim claim) =>
        JsonSerializer.SerializeToUtf8Bytes(ClaimForm.Of(claim), JobJson.Default.ClaimForm);

    public static byte[] Write(IdempotencyEntry entry) =>
        JsonSerializer.SerializeToUtf8Bytes(IdempotencyForm.Of(entry), JobJson.Default.IdempotencyForm);

    public static byte[] Write(DeadJob dead) =>
        JsonSerializer.SerializeToUtf8Bytes(DeadForm.Of(dead), JobJson.Default.DeadForm);

    /// <summary>Parses a job record. Invalid input is reported in the result instead of by an exception.</summary>
    public static JobReading<JobRecord> ReadRecord(ReadOnlySpan<byte> text) =>
        Read(text, JobJson.Default.RecordForm, form => form.ToRecord());

    /// <summary>Parses a job outcome. Invalid input is reported in the result instead of by an exception.</summary>
    public static JobReading<JobOutcome> ReadOutcome(ReadOnlySpan<byte> text) =>
        Read(text, JobJson.Default.OutcomeForm, form => form.ToOutcome());

    /// <summary>Parses a job claim. Invalid input is reported in the result instead of by an exception.</summary>
    public static JobReading<JobClaim> ReadClaim(ReadOnlySpan<byte> text) =>
        Read(text, JobJson.Default.ClaimForm, form => form.ToClaim());

    /// <summary>
    /// Parses an idempotency entry. Invalid input is reported in the result instead of by an exception.
    /// </summary>
    public static JobReading<IdempotencyEntry> ReadIdempotency(ReadOnlySpan<byte> text) =>
        Read(text, JobJson.Default.IdempotencyForm, form => form.ToEntry());

    /// <summary>Parses a dead job entry. Invalid input is reported in the result instead of by an exception.</summary>
    public static JobReading<DeadJob> ReadDead(ReadOnlySpan<byte> text) =>
        Read(text, JobJson.Default.DeadForm, form => form.ToDead());

    private static JobReading<T> Read<TForm, T>(
        ReadOnlySpan<byte> text, JsonTypeInfo<TForm> type, Func<TForm, JobReading<T>> convert)
        where TForm : VersionedForm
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
public readonly record struct JobReading<T>(T? Value, string Reason)
    where T : class;
