using System.Buffers;
using System.Globalization;
using System.Reflection;
using System.Text.Encodings.Web;
using System.Text.Json;

namespace Millrace.Core.Availability;

/// <summary>
/// Serializes a service's definition and availability as JSON. The document is public, so it contains no information
/// about tenants, not even their number.
/// </summary>
public static class ServiceInfoSerializer
{
    public const string MediaType = "application/json";

    private const string TimestampFormat = "yyyy-MM-dd'T'HH:mm:ss'Z'";
    private const double RoundingScale = 1_000_000;
    private const double Tolerance = 1e-7;

    // Quotes are not escaped as Unicode sequences, because the document is often read in a terminal.
    private static readonly JsonWriterOptions WriterOptions =
        new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    private static readonly string Version = typeof(ServiceInfoSerializer).Assembly
        .GetCustomAttribute<AssemblyInformationalVersionAttribute>()!.InformationalVersion;

    /// <summary>Serializes the service document.</summary>
    /// <param name="answers">The response counters, used if the service defines an availability measure.</param>
    /// <param name="live">An optional callback that writes additional status properties.</param>
    public static ReadOnlyMemory<byte> Serialize(
        ServiceDefinition definition, ResponseCounters answers, Action<Utf8JsonWriter>? live = null)
    {
        var text = new ArrayBufferWriter<byte>(1024);
        using var writer = new Utf8JsonWriter(text, WriterOptions);
        writer.WriteStartObject();
        writer.WriteString("role", definition.Role);
        writer.WriteString("version", Version);
        writer.WriteString("scope", definition.Scope);
        writer.WriteString("tenancy", definition.Tenancy);
        Write(writer, definition.Guarantees);
        if (definition.Measure is { } measure) Write(writer, measure, answers.GetCounter(definition).Read());
        live?.Invoke(writer);
        writer.WriteEndObject();
        writer.Flush();
        return text.WrittenMemory;
    }

    private static void Write(Utf8JsonWriter writer, ServiceGuarantees guarantees)
    {
        writer.WriteStartObject("guarantees");
        writer.WriteString("availability", guarantees.Availability);
        writer.WriteString("latency", guarantees.Latency);
        writer.WriteString("throughput", guarantees.Throughput);
        writer.WriteString("consistency", guarantees.Consistency);
        writer.WriteString("durability", guarantees.Durability);
        writer.WriteEndObject();
    }

    private static void Write(
        Utf8JsonWriter writer, AvailabilityMeasure measure, IReadOnlyList<ResponseWindowSnapshot> windows)
    {
        writer.WriteStartObject("availability");
        writer.WriteString("counted", measure.Counted);
        writer.WriteString("bad", measure.Bad);
        writer.WriteString("apart", measure.Apart);
        if (measure.Objective is { } objective) writer.WriteNumber("objective", objective);
        writer.WriteStartArray("windows");
        foreach (var window in windows) Write(writer, window, measure.Objective);
        writer.WriteEndArray();
        writer.WriteEndObject();
    }

    private static void Write(Utf8JsonWriter writer, ResponseWindowSnapshot reading, double? objective)
    {
        var counts = reading.Counts;
        writer.WriteStartObject();
        writer.WriteString("window", reading.Window);
        writer.WriteString("since", reading.Since.UtcDateTime.ToString(TimestampFormat, CultureInfo.InvariantCulture));
        writer.WriteBoolean("whole", reading.IsWhole);
        writer.WriteNumber("good", counts.Good);
        writer.WriteNumber("bad", counts.Bad);
        writer.WriteNumber("shed", counts.Shed);
        writer.WriteNumber("unheard", counts.Unheard);
        if (counts.Availability is { } share) writer.WriteNumber("availability", RoundDown(share));
        if (objective is { } promised && counts.GetRemainingBudget(promised) is { } left)
            writer.WriteNumber("budgetLeft", RoundDown(left));
        writer.WriteEndObject();
    }

    // Rounds down so that 1 always means that nothing failed. The small tolerance absorbs floating-point error.
    private static double RoundDown(double share) => Math.Floor((share * RoundingScale) + Tolerance) / RoundingScale;
}
