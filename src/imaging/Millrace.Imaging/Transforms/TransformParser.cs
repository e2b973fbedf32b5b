using System.Collections.Frozen;
using Millrace.Imaging.Text;

namespace Millrace.Imaging.Transforms;

/// <summary>
/// Parses a transform from a query string, using the catalogue in <see cref="TransformParameters"/>. Invalid input
/// never throws; the result identifies the first invalid parameter and its allowed values.
/// </summary>
public static class TransformParser
{
    /// <summary>
    /// The maximum length of the query string, or of all names and values combined, in characters. A query that sets
    /// every parameter has about 1,500 characters.
    /// </summary>
    public const int QueryLengthMax = 4_096;

    private const string AllowedEncoding = "percent-encoded UTF-8, with a literal percent sign written as %25";

    private static readonly string[] Names = [.. TransformParameters.All.Select(parameter => parameter.Name)];

    // Parameter names from other image services, used to suggest the Millrace equivalent.
    private static readonly FrozenDictionary<string, string> ForeignNames = new Dictionary<string, string>
    {
        ["w"] = "width",
        ["h"] = "height",
        ["q"] = "quality",
        ["f"] = "format",
        ["fm"] = "format",
        ["fmt"] = "format",
        ["output"] = "format",
        ["bg"] = "background",
        ["g"] = "gravity",
        ["or"] = "rotate",
        ["rot"] = "rotate",
        ["mode"] = "fit",
        ["resize"] = "fit",
        ["strip"] = "metadata",
        ["upscale"] = "enlarge",
        ["pad"] = "padding",
    }.ToFrozenDictionary(StringComparer.OrdinalIgnoreCase);

    /// <summary>
    /// Parses a percent-encoded query string. The leading '?' is optional, and '+' is decoded as a space.
    /// </summary>
    public static Result<ParsedTransform, TransformError> Parse(string query)
    {
        if (query.Length > QueryLengthMax) return RejectTooLong("query", query);
        var decoded = new List<KeyValuePair<string, string>>();
        foreach (var (name, value) in QueryStringParser.Split(query))
        {
            if (QueryStringParser.Decode(name) is not { } plainName
                || QueryStringParser.Decode(value) is not { } plainValue)
            {
                return Reject(name, value, AllowedEncoding);
            }
            decoded.Add(new(plainName, plainValue));
        }
        return Parse(decoded);
    }

    /// <summary>Parses decoded name-value pairs, in any order.</summary>
    public static Result<ParsedTransform, TransformError> Parse(IEnumerable<KeyValuePair<string, string>> parameters)
    {
        var draft = TransformDraft.Empty;
        var given = new Dictionary<string, string>(StringComparer.Ordinal);
        var length = 0;
        foreach (var (name, value) in parameters)
        {
            length += name.Length + value.Length;
            if (length > QueryLengthMax) return RejectTooLong(name, value);
            if (TransformParameters.Find(name) is not { } parameter) return RejectUnknown(name, value);
            if (!given.TryAdd(name, value)) return Reject(name, value, "each parameter only once");
            if (parameter.Read(draft, value) is not { } read) return Reject(name, value, parameter.Allowed);
            draft = read;
        }
        if (TransformConflicts.Find(draft, given) is { } refusal) return refusal;
        var namesGravity = given.ContainsKey("gravity") || given.ContainsKey("crop-gravity");
        return new ParsedTransform(draft.ToTransform(), namesGravity || draft.Transform.Crop?.X is not null);
    }

    private static TransformError RejectUnknown(string name, string value)
    {
        var meant = ForeignNames.GetValueOrDefault(name) ?? NearestName.Find(name, Names);
        var allowed = (meant is null ? "one" : $"{meant}, or any other") + " of the parameters "
            + string.Join(", ", Names);
        return TransformError.Create(name, value, allowed) with { IsUnknown = true, Suggestion = meant };
    }

    private static TransformError RejectTooLong(string name, string value) =>
        Reject(name, value, $"at most {QueryLengthMax} characters in total");

    private static TransformError Reject(string name, string value, string allowed) =>
        TransformError.Create(name, value, allowed);
}
