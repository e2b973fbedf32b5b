using System.Text.Json;

namespace Millrace.Harness.Load;

/// <summary>A response of <c>POST /v1/originals:erase</c>.</summary>
internal sealed record ErasureReply(int Originals, bool Complete, string? Next, string? WaitingFor)
{
    public const string Path = "/v1/originals:erase";

    /// <summary>Returns the body of a request for an original, or for a folder, whose path ends in a slash.</summary>
    public static Dictionary<string, string> CreateRequest(string selected, string? cursor)
    {
        var request = new Dictionary<string, string> { [selected.EndsWith('/') ? "prefix" : "path"] = selected };
        if (cursor is not null) request["cursor"] = cursor;
        return request;
    }

    /// <exception cref="HttpRequestException">The request has failed.</exception>
    public static ErasureReply Parse(Reply reply) =>
        JsonSerializer.Deserialize<ErasureReply>(reply.EnsureSuccess().Body, JsonSerializerOptions.Web)!;
}
