using System.Globalization;
using System.Text.Json;
using Microsoft.AspNetCore.Http;
using Millrace.Originals;

namespace Millrace.Edge.Api.Originals;

/// <summary>The parameters of a request that selects entries of the trash.</summary>
/// <param name="Path">The path to which one entry is restored, or null for the entry's own path.</param>
/// <param name="All">Confirms that a request without filters empties the whole trash.</param>
internal sealed record TrashRequest(TrashQuery Query, string? Path = null, bool Overwrite = false, bool All = false)
{
    private const string TimeRule = "a time with an offset, such as 2026-03-01T14:00:00Z";
    private const string CursorRule = "the value of 'next' from a previous response";

    private static readonly string[] TimeFormats =
        ["yyyy-MM-dd'T'HH:mm:ss.FFFFFFF'Z'", "yyyy-MM-dd'T'HH:mm:ss.FFFFFFFzzz"];

    private static readonly (string Name, string Rule, Func<TrashQuery, string, TrashQuery?> Apply)[] Filters =
    [
        ("prefix", "a string", (query, text) => query with { Prefix = text }),
        ("since", TimeRule, (query, text) => ParseTime(text) is { } time ? query with { Since = time } : null),
        ("until", TimeRule, (query, text) => ParseTime(text) is { } time ? query with { Until = time } : null),
        ("cursor", CursorRule, (query, text) => TrashedOriginal.IsId(text) ? query with { After = text } : null),
    ];

    public static JsonFields<TrashRequest> RestoreFields { get; } = AddOverwrite(AddId(new()))
        .AddText("path", (request, value) => request with { Path = value });

    public static JsonFields<TrashRequest> RestorePrefixFields { get; } = AddOverwrite(AddFilters(new()));

    public static JsonFields<TrashRequest> EmptyFields { get; } = AddId(AddFilters(new()))
        .AddFlag("all", (request, value) => request with { All = value });

    /// <summary>Reads the filters of a listing. Returns an error if one is invalid.</summary>
    public static Problem? ReadFilters(IQueryCollection parameters, out TrashQuery query)
    {
        query = new();
        foreach (var (name, rule, apply) in Filters)
        {
            if (parameters[name].ToString() is not { Length: > 0 } text) continue;
            if (apply(query, text) is not { } changed) return OriginalRequest.BadParameter(name, rule);
            query = changed;
        }
        return null;
    }

    private static JsonFields<TrashRequest> AddFilters(JsonFields<TrashRequest> fields) =>
        Filters.Aggregate(fields, (all, filter) => Add(all, filter.Name, filter.Rule, filter.Apply));

    private static JsonFields<TrashRequest> AddId(JsonFields<TrashRequest> fields) => Add(
        fields, "id", "the ID of an entry in the trash",
        (query, text) => TrashedOriginal.IsId(text) ? query with { Id = text } : null);

    private static JsonFields<TrashRequest> AddOverwrite(JsonFields<TrashRequest> fields) =>
        fields.AddFlag("overwrite", (request, value) => request with { Overwrite = value });

    private static JsonFields<TrashRequest> Add(
        JsonFields<TrashRequest> fields, string name, string rule, Func<TrashQuery, string, TrashQuery?> apply) =>
        fields.Add(name, rule, (request, value) =>
            value.ValueKind == JsonValueKind.String && apply(request.Query, value.GetString()!) is { } query
                ? request with { Query = query }
                : null);

    // An offset whose plus sign was not encoded in a query arrives with a space.
    private static DateTimeOffset? ParseTime(string text) => DateTimeOffset.TryParseExact(
        text.Replace(' ', '+'), TimeFormats, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var time)
        ? time
        : null;
}
