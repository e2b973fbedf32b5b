using System.Buffers.Text;
using System.Globalization;
using System.Text;
using System.Text.Unicode;
using Microsoft.AspNetCore.Http;
using Millrace.Core.Api;
using Millrace.Core.Originals;
using Millrace.Edge.Api.Requests;
using Millrace.Edge.Http.Callers;
using Millrace.Originals;

namespace Millrace.Edge.Originals;

/// <summary>Handles <c>GET /v1/originals</c>. A cursor is the last path or folder of a page, in Base64url.</summary>
internal sealed class OriginalListEndpoint(ApiErrorHandler errors, OriginalLibraries libraries)
{
    public const int LimitDefault = 100;
    public const int LimitMax = 1_000;

    public Task HandleAsync(HttpContext context) => errors.HandleAsync(context, ApiCall.Originals, ListAsync);

    /// <summary>Reads the size of a page. Returns an error if it is invalid.</summary>
    public static Problem? ReadLimit(IQueryCollection query, out int limit)
    {
        limit = LimitDefault;
        return query["limit"].ToString() is not { Length: > 0 } text
            || (int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out limit)
                && limit is >= 1 and <= LimitMax)
            ? null
            : OriginalRequest.BadParameter("limit", $"an integer from 1 to {LimitMax}");
    }

    private async Task<Problem?> ListAsync(HttpContext context)
    {
        var (query, caller) = (context.Request.Query, AuthenticatedCaller.From(context).Caller);
        if (ReadLimit(query, out var limit) is { } badLimit) return badLimit;
        if (!TryParseCursor(query["cursor"].ToString(), out var after))
            return OriginalRequest.BadParameter("cursor", "the value of 'next' from a previous response");
        if (query["delimiter"].ToString() is not (("" or "/") and var delimiter))
            return OriginalRequest.BadParameter("delimiter", "a slash");
        var selection = new OriginalQuery(query["prefix"].ToString(), after, limit)
        {
            GroupsFolders = delimiter.Length > 0,
            Search = query["search"].ToString(),
        };
        var library = libraries.Select(caller);
        if (!NeedsExactPrefix(context.Request, selection))
        {
            var fallback = new PathFallback(library, caller.Tenant, context.RequestAborted);
            selection = selection with { Prefix = await fallback.ResolvePrefixAsync(selection.Prefix, after) };
        }
        var page = await library.ListAsync(caller.Tenant, selection, context.RequestAborted);
        await ApiJson.SendAsync(context, new OriginalPageDto(
            [.. page.Originals.Select(OriginalResponse.ToDto)], page.Next is { } next ? ToCursor(next) : null,
            page.StoredBytes, page.StoredCount, caller.Limits?.StoredBytesMax)
        { Folders = selection.GroupsFolders ? page.Folders : null });
        return null;
    }

    // The commands of releases 0.4 and 0.5 send such requests, and cut the prefix off each path by its length. With
    // paths in another form, their "import --delete" would delete originals that have a file.
    private static bool NeedsExactPrefix(HttpRequest request, OriginalQuery selection) =>
        request.Headers.UserAgent.Count == 0 && selection is { Limit: LimitMax, GroupsFolders: false };

    private static string ToCursor(string path) => Base64Url.EncodeToString(Encoding.UTF8.GetBytes(path));

    private static bool TryParseCursor(string text, out string? after)
    {
        after = null;
        if (text.Length == 0) return true;
        if (!Base64Url.IsValid(text)) return false;
        var bytes = Base64Url.DecodeFromChars(text);
        after = Encoding.UTF8.GetString(bytes);
        return Utf8.IsValid(bytes) && OriginalPath.Check(after.TrimEnd('/')) is null;
    }
}
