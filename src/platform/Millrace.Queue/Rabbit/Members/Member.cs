using System.Text.Json;
using System.Text.Json.Serialization;

namespace Millrace.Queue.Rabbit.Members;

/// <summary>What an edge, a worker or a webhook sender announces to the other processes of its region.</summary>
/// <param name="Instance">A UUID generated at startup.</param>
/// <param name="Role">The name of the role's command, such as <see cref="Edge"/>.</param>
/// <param name="Host">The name of the machine.</param>
/// <param name="StorageSettings">The settings that locate the object store, by name. They contain no secrets.</param>
public sealed record Member(
    Guid Instance, string Role, string Host, IReadOnlyDictionary<string, string> StorageSettings)
{
    public const string Edge = "edge";
    public const string Worker = "worker";
    public const string Sender = "webhooks";

    private const int BytesMax = 16 << 10;

    /// <summary>The value of <see cref="RabbitQueueOptions.Cells"/>.</summary>
    public int Cells { get; init; }

    /// <summary>The ID of the object store, or null if the process has no store or has not read the ID.</summary>
    public string? Store { get; init; }

    /// <summary>Whether <see cref="Store"/> is the ID that management has recorded for the region.</summary>
    public bool IsStoreRecorded { get; init; }

    /// <summary>The time since which the region's processes have used this store without interruption.</summary>
    public DateTimeOffset StoreUsedSince { get; init; }

    /// <summary>Parses an announcement. Returns null if it is invalid.</summary>
    internal static Member? Parse(ReadOnlySpan<byte> json)
    {
        try
        {
            return json.Length > BytesMax ? null : JsonSerializer.Deserialize(json, MemberJson.Default.Member);
        }
        catch (JsonException)
        {
            return null;
        }
    }

    internal byte[] Serialize() => JsonSerializer.SerializeToUtf8Bytes(this, MemberJson.Default.Member);
}

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true)]
[JsonSerializable(typeof(Member))]
internal sealed partial class MemberJson : JsonSerializerContext;
