using System.Buffers;
using System.Text;
using System.Text.Json;
using Millrace.Core.Identity;
using Millrace.Core.Jobs;
using Millrace.Imaging.Conversions;
using Millrace.Imaging.Formats;

namespace Millrace.Core.Webhooks;

/// <summary>
/// Serializes the body of a webhook message: <c>{type, timestamp, data}</c>. The body is built from immutable data, so
/// every delivery attempt sends the same bytes.
/// </summary>
public static class WebhookBody
{
    private const string TimeFormat = "yyyy-MM-ddTHH:mm:ss.fffZ";

    /// <summary>Serializes the event for a finished job as UTF-8 JSON.</summary>
    public static byte[] Write(JobRecord record, JobOutcome outcome) =>
        Write(WebhookEvents.From(outcome), outcome.FinishedAt, writer => WriteJob(writer, record, outcome));

    /// <summary>Serializes the event for a budget alert as UTF-8 JSON.</summary>
    public static byte[] Write(string tenant, TenantBudget budget, BudgetAlert alert) =>
        Write(WebhookEvents.From(alert), alert.At, writer =>
        {
            writer.WriteString("id", alert.Id);
            writer.WriteString("tenant", tenant);
            writer.WriteString("owner", budget.Owner);
            writer.WriteNumber("conversions", budget.Conversions);
            writer.WriteBoolean("hard", budget.IsHard);
            writer.WriteNumber("used", alert.Used);
        });

    private static byte[] Write(WebhookEvent type, DateTimeOffset at, Action<Utf8JsonWriter> writeData)
    {
        var json = new ArrayBufferWriter<byte>(1024);
        using (var writer = new Utf8JsonWriter(json))
        {
            writer.WriteStartObject();
            writer.WriteString("type", type.ToTypeName());
            writer.WriteString("timestamp", FormatTime(at));
            writer.WriteStartObject("data");
            writeData(writer);
            writer.WriteEndObject();
            writer.WriteEndObject();
        }
        return json.WrittenSpan.ToArray();
    }

    private static void WriteJob(Utf8JsonWriter writer, JobRecord record, JobOutcome outcome)
    {
        writer.WriteString("id", outcome.Id);
        if (record.SourceName is { } source) writer.WriteString("source", source);
        writer.WriteString("acceptedAt", FormatTime(record.AcceptedAt));
        writer.WriteString("finishedAt", FormatTime(outcome.FinishedAt));
        writer.WriteString("expiresAt", FormatTime(record.ExpiresAt));
        writer.WriteNumber("attempts", outcome.Attempts);

        // An expired job is reported as job.failed, because there is no separate event type for expiration.
        if (outcome.IsExpired) writer.WriteString("state", JobState.Expired.Name());
        writer.WriteStartArray("transforms");
        foreach (var transform in outcome.Transforms) WriteTransform(writer, transform);
        writer.WriteEndArray();
    }

    private static void WriteTransform(Utf8JsonWriter writer, TransformOutcome transform)
    {
        writer.WriteStartObject();
        writer.WriteString("name", transform.Name);
        if (transform.Result is { } result) WriteResult(writer, result);
        if (transform.Failure is { } failure)
        {
            writer.WriteStartObject("problem");
            writer.WriteString("type", FailureCode.GetTypeUri(failure.Failure));
            writer.WriteString("detail", failure.Reason);
            writer.WriteEndObject();
        }
        writer.WriteEndObject();
    }

    private static void WriteResult(Utf8JsonWriter writer, JobResult result)
    {
        writer.WriteStartObject("result");
        writer.WriteString("mediaType", result.Format.MediaType());
        writer.WriteNumber("bytes", result.Bytes);
        writer.WriteString("sha256", result.ContentHash);
        writer.WriteNumber("width", result.Width);
        writer.WriteNumber("height", result.Height);
        writer.WriteNumber("frames", result.Frames);
        if (result.IsDamaged) writer.WriteBoolean("damaged", true);
        if (result.Warnings.ToText() is { } warnings) writer.WriteString("warnings", warnings);
        writer.WriteEndObject();
    }

    private static string FormatTime(DateTimeOffset time) =>
        time.UtcDateTime.ToString(TimeFormat, System.Globalization.CultureInfo.InvariantCulture);
}

/// <summary>
/// Maps conversion failures to stable error codes. The edge uses the same codes in its error responses.
/// </summary>
public static class FailureCode
{
    /// <summary>Returns the problem type URI, for example <c>urn:millrace:problem:too-many-pixels</c>.</summary>
    public static string GetTypeUri(ConversionFailure failure) => "urn:millrace:problem:" + From(failure);

    /// <summary>
    /// Returns the failure name in kebab case, or <c>unknown</c> for a value defined by a newer build.
    /// </summary>
    public static string From(ConversionFailure failure)
    {
        if (!Enum.IsDefined(failure)) return "unknown";
        // This error code describes the request body rather than the image.
        if (failure == ConversionFailure.Empty) return "empty-body";
        var code = new StringBuilder();
        foreach (var letter in failure.ToString())
        {
            if (char.IsAsciiLetterUpper(letter) && code.Length > 0) code.Append('-');
            code.Append(char.ToLowerInvariant(letter));
        }
        return code.ToString();
    }
}
