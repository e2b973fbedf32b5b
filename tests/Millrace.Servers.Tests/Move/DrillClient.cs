using System.Security.Cryptography;
using System.Text.Json.Nodes;
using Millrace.Testing;

namespace Millrace.Servers.Tests.Move;

/// <summary>A client of either a single server or a region, which sends each request where a proxy would.</summary>
/// <param name="edges">The edges, which take turns.</param>
internal sealed class DrillClient(string management, params string[] edges) : IDisposable
{
    private readonly HttpClient _client = new() { Timeout = Wait.DefaultTimeout };
    private int _turn;

    /// <summary>Returns the status, followed by the JSON or by the hash of any other body.</summary>
    /// <param name="path">A path, or a URL whose host is replaced.</param>
    public async Task<string> DescribeAsync(
        string key, string method, string path, object? body = null, params (string, string)[] headers)
    {
        using var response = await SendAsync(key, method, path, body, headers);
        var bytes = await response.Content.ReadAsByteArrayAsync(Cancel);
        var isJson = response.Content.Headers.ContentType?.MediaType == "application/json";
        var text = isJson ? Normalize(JsonNode.Parse(bytes)!) : Convert.ToHexString(SHA256.HashData(bytes));
        return $"{(int)response.StatusCode} {(response.IsSuccessStatusCode ? text : "")}";
    }

    /// <summary>Sends a request that must succeed, and returns its JSON, if any.</summary>
    public async Task<JsonNode> CallAsync(
        string key, string method, string path, object? body = null, params (string, string)[] headers)
    {
        using var response = await SendAsync(key, method, path, body, headers);
        var text = await response.Content.ReadAsStringAsync(Cancel);
        Assert.True(response.IsSuccessStatusCode, $"{method} {path}: {(int)response.StatusCode} {text}");
        return response.Content.Headers.ContentType?.MediaType == "application/json"
            ? JsonNode.Parse(text)!
            : new JsonObject { ["location"] = response.Headers.Location?.OriginalString };
    }

    public void Dispose() => _client.Dispose();

    // These fields describe the installation or the time of the request. The guide names the first as a change.
    private static string Normalize(JsonNode json)
    {
        foreach (var name in (string[])["historyId", "freshness", "regions"])
            (json as JsonObject)?.Remove(name);
        return json.ToJsonString();
    }

    private async Task<HttpResponseMessage> SendAsync(
        string key, string method, string path, object? body, (string, string)[] headers)
    {
        if (path[0] != '/') path = new Uri(path).PathAndQuery;
        var isManaged = path.StartsWith("/admin/", StringComparison.Ordinal)
            || (path.StartsWith("/v1/account", StringComparison.Ordinal)
                && !path.StartsWith("/v1/account/usage?", StringComparison.Ordinal));
        var server = isManaged ? management : edges[Interlocked.Increment(ref _turn) % edges.Length];
        using var request = new HttpRequestMessage(new(method), server + path);
        if (body is not null)
            request.Content = body is byte[] bytes ? new ByteArrayContent(bytes) : JsonContent.Create(body);
        if (method == "PATCH") request.Content!.Headers.ContentType = new("application/offset+octet-stream");
        if (key.Length > 0) request.Headers.Authorization = new("Bearer", key);
        foreach (var (name, value) in headers) request.Headers.Add(name, value);
        return await _client.SendAsync(request, Cancel);
    }
}
