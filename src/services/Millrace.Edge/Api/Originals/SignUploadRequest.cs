using System.Text.Json;
using Millrace.Core.Originals;
using Millrace.Edge.Http.Problems;
using Millrace.Imaging.Formats;

namespace Millrace.Edge.Api.Originals;

/// <summary>The body of a request for a signed upload URL.</summary>
internal sealed record SignUploadRequest(string Path, long ExpiresInSeconds, long BytesMax, bool Overwrite)
{
    public const int SecondsDefault = 15 * 60;
    public const int SecondsMax = 7 * 24 * 60 * 60;

    private static readonly OrderedDictionary<string, Field> Readers = new(StringComparer.Ordinal)
    {
        ["path"] = new("a string", (request, value) =>
            value.ValueKind == JsonValueKind.String ? request with { Path = value.GetString()! } : null),
        ["expiresInSeconds"] = Integer(SecondsMax, (request, value) => request with { ExpiresInSeconds = value }),
        ["bytesMax"] = Integer(long.MaxValue, (request, value) => request with { BytesMax = value }),
        ["pixelsMax"] = Integer(long.MaxValue, (request, value) => request with { PixelsMax = value }),
        ["formats"] = new("a list of image formats, such as jpeg, png and heic", ReadFormats),
        ["overwrite"] = Flag((request, value) => request with { Overwrite = value }),
        ["singleUse"] = Flag((request, value) => request with { SingleUse = value }),
        [UploadRules.RemoveLocationName] = Flag((request, value) => request with { RemoveLocation = value }),
    };

    private static readonly string Fields = string.Join(", ", Readers.Keys);

    public long? PixelsMax { get; private init; }

    public IReadOnlyList<string>? Formats { get; private init; }

    public bool SingleUse { get; private init; }

    public bool RemoveLocation { get; private init; }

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
        if (Readers.TryGetValue(field.Name, out var reader))
        {
            var changed = reader.Read(request, field.Value);
            request = changed ?? request;
            return changed is null ? OriginalRequest.BadParameter(field.Name, reader.Allowed) : null;
        }
        var name = UnknownName.Truncate(field.Name);
        return Problem.Create(ProblemKinds.BadParameter, $"The field '{name}' is not recognized.") with
        {
            Parameter = name,
            Allowed = Fields,
        };
    }

    private static Field Flag(Func<SignUploadRequest, bool, SignUploadRequest> set) => new(
        "true or false",
        (request, value) =>
            value.ValueKind is JsonValueKind.True or JsonValueKind.False ? set(request, value.GetBoolean()) : null);

    private static Field Integer(long maximum, Func<SignUploadRequest, long, SignUploadRequest> set) => new(
        maximum == long.MaxValue ? "a positive integer" : $"an integer from 1 to {maximum}",
        (request, value) => ReadInteger(value, maximum) is { } number ? set(request, number) : null);

    private static SignUploadRequest? ReadFormats(SignUploadRequest request, JsonElement value)
    {
        if (value.ValueKind != JsonValueKind.Array) return null;
        var names = value.EnumerateArray().Select(item => item.ToString().ToLowerInvariant())
            .Select(name => ImageFormats.Parse(name)?.Name() ?? name).Distinct().ToList();
        var known = Enum.GetValues<ImageFormat>().Select(format => format.Name());
        return names.Count == 0 || names.Except(known).Any() ? null : request with { Formats = names };
    }

    private static long? ReadInteger(JsonElement value, long maximum) =>
        value.ValueKind == JsonValueKind.Number && value.TryGetInt64(out var number) && number >= 1 && number <= maximum
            ? number
            : null;

    /// <param name="Read">Returns the request with the field, or null if the value is invalid.</param>
    private sealed record Field(string Allowed, Func<SignUploadRequest, JsonElement, SignUploadRequest?> Read);
}
