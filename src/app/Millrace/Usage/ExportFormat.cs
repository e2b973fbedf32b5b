using System.Buffers;
using System.Globalization;
using System.Text;
using System.Text.Json;
using Millrace.Core.Usage;

namespace Millrace.Usage;

/// <summary>How an outside billing service takes usage.</summary>
internal abstract class ExportFormat
{
    public abstract string MediaType { get; }

    /// <summary>Events in one post; with more than one they are a JSON array.</summary>
    public virtual int BatchSize => 1;

    /// <summary>Posts in flight.</summary>
    public virtual int Concurrency => 1;

    /// <summary>How old an event may be; null: any age.</summary>
    public virtual TimeSpan? AgeMax => null;

    /// <summary>Whether a refusal says that the event was taken before.</summary>
    public virtual bool IsDuplicate(string refusal) => false;

    /// <summary>The event of a row as a line of JSON without its end; null when there is none.</summary>
    public string? Line(UsageRow row)
    {
        var line = new ArrayBufferWriter<byte>(512);
        using (var json = new Utf8JsonWriter(line))
        {
            if (!Write(json, row)) return null;
        }
        return Encoding.UTF8.GetString(line.WrittenSpan);
    }

    /// <returns>False when the row has no event.</returns>
    protected abstract bool Write(Utf8JsonWriter json, UsageRow row);

    protected static string Text(DateTimeOffset time) =>
        time.UtcDateTime.ToString("yyyy-MM-dd'T'HH:mm:ss'Z'", CultureInfo.InvariantCulture);
}
