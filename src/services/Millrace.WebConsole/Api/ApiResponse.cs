using System.Text.Json;
using System.Text.Json.Serialization;

namespace Millrace.WebConsole.Api;

/// <summary>A successful response of the API.</summary>
public sealed class ApiResponse(int status, byte[] body, IReadOnlyDictionary<string, string> headers)
{
    internal static JsonSerializerOptions JsonOptions { get; } =
        new(JsonSerializerDefaults.Web) { DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull };

    public int Status { get; } = status;

    public byte[] Body { get; } = body;

    public string? GetHeader(string name) => headers.GetValueOrDefault(name);

    /// <summary>Deserializes the body.</summary>
    /// <exception cref="ApiException">The body is not the expected JSON.</exception>
    public T Read<T>()
    {
        try
        {
            return JsonSerializer.Deserialize<T>(Body, JsonOptions) ?? throw new JsonException("The body is null.");
        }
        catch (JsonException exception)
        {
            throw new ApiException(
                0, null, "The API sent an unexpected response. Check that all servers have one version.", exception);
        }
    }
}

/// <summary>A resource with the entity tag that an update must present.</summary>
public sealed record Versioned<T>(T Value, string? ETag);
