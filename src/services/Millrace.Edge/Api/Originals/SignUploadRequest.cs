using System.Text.Json;
using Millrace.Core.Originals;
using Millrace.Edge.Http.Problems;

namespace Millrace.Edge.Api.Originals;

/// <summary>The body of a request for a signed upload URL.</summary>
internal sealed record SignUploadRequest(string Path, long ExpiresInSeconds, long BytesMax, bool Overwrite)
{
    public const int SecondsDefault = 15 * 60;
    public const int SecondsMax = 7 * 24 * 60 * 60;

    private const string Fields = "path, expiresInSeconds, bytesMax and overwrite";

    /// <summary>Parses a JSON body. Returns an error if the body is invalid.</summary>
    public static Problem? Parse(ReadOnlyMemory<byte> text, out SignUploadRequest request)
    {
        request = new("", SecondsDefault, long.MaxValue, Overwrite: true);
        try
        {
            using var document = JsonDocument.Parse(text);
            foreach (var field in document.RootElement.EnumerateObject())
            {
                if (field.Value.ValueKind != JsonValueKind.Null && Apply(field, ref request) is { } problem)
                    return problem;
            }
        }
        catch (Exception exception) when (exception is JsonException or InvalidOperationException)
        {
            // InvalidOperationException is thrown if the body is not an object or a string is not valid Unicode.
            return Problem.Create(ProblemKinds.BadRequest, $"The body must be a JSON object with the fields {Fields}.");
        }
        return OriginalPath.Check(request.Path) is { } reason ? OriginalRequest.BadPath(reason) : null;
    }

    private static Problem? Apply(JsonProperty field, ref SignUploadRequest request)
    {
        var (changed, allowed) = Read(field.Name, field.Value, request);
        request = changed ?? request;
        if (allowed is not null) return changed is null ? OriginalRequest.BadParameter(field.Name, allowed) : null;
        var name = UnknownName.Truncate(field.Name);
        return Problem.Create(ProblemKinds.BadParameter, $"The field '{name}' is not recognized.") with
        {
            Parameter = name,
            Allowed = Fields,
        };
    }

    // Returns the request with the field, or null if the value is invalid, and the field's allowed values.
    private static (SignUploadRequest? Changed, string? Allowed) Read(
        string name, JsonElement value, SignUploadRequest request) => name switch
        {
            "path" => (
                value.ValueKind == JsonValueKind.String ? request with { Path = value.GetString()! } : null,
                "a string"),
            "expiresInSeconds" => (
                ReadInteger(value, SecondsMax) is { } seconds ? request with { ExpiresInSeconds = seconds } : null,
                $"an integer from 1 to {SecondsMax}"),
            "bytesMax" => (
                ReadInteger(value, long.MaxValue) is { } bytes ? request with { BytesMax = bytes } : null,
                "a positive integer"),
            "overwrite" => (
                IsBoolean(value) ? request with { Overwrite = value.GetBoolean() } : null, "true or false"),
            _ => (null, null),
        };

    private static bool IsBoolean(JsonElement value) => value.ValueKind is JsonValueKind.True or JsonValueKind.False;

    private static long? ReadInteger(JsonElement value, long maximum) =>
        value.ValueKind == JsonValueKind.Number && value.TryGetInt64(out var number) && number >= 1 && number <= maximum
            ? number
            : null;
}
