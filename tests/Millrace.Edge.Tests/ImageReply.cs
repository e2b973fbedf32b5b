using System.Net.Http.Headers;
using System.Text;
using System.Text.Json;

namespace Millrace.Edge.Tests;

/// <summary>A response that has been read completely, so that it does not need to be disposed.</summary>
internal sealed record ImageReply(int Status, byte[] Body, IReadOnlyDictionary<string, string> Headers)
{
    public string Text => Encoding.UTF8.GetString(Body);

    /// <summary>The version of the source image, as <see cref="VersionEcho"/> reports it.</summary>
    public int Version => GetField(200, "width").GetInt32();

    /// <summary>The version of the watermark, as <see cref="VersionEcho"/> reports it.</summary>
    public int Watermark => GetField(200, "watermark").GetInt32();

    /// <summary>The status and the error code, for example <c>404 not-found</c>, or only the status.</summary>
    public string Outcome => Header("Content-Type").StartsWith("application/problem+json", StringComparison.Ordinal)
        ? $"{Status} {GetField(Status, "type").GetString()!.Split(':')[^1]}"
        : $"{Status}";

    public CacheControlHeaderValue CacheControl => CacheControlHeaderValue.Parse(Header("Cache-Control"));

    public static async Task<ImageReply> ReadAsync(Task<HttpResponseMessage> sending)
    {
        using var response = await sending;
        var headers = response.Headers.NonValidated.Concat(response.Content.Headers.NonValidated)
            .ToDictionary(header => header.Key, header => header.Value.ToString(), StringComparer.OrdinalIgnoreCase);
        var body = await response.Content.ReadAsByteArrayAsync(TestContext.Current.CancellationToken);
        return new((int)response.StatusCode, body, headers);
    }

    /// <summary>Returns the value of a header, or an empty string if the header is absent.</summary>
    public string Header(string name) => Headers.GetValueOrDefault(name, "");

    private JsonElement GetField(int status, string name)
    {
        Assert.True(Status == status, $"Expected status {status}, but received {Status}: {Text}");
        return JsonSerializer.Deserialize<JsonElement>(Body).GetProperty(name);
    }
}
