using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace Millrace.Client;

/// <summary>Converts responses to results and errors.</summary>
internal static class ResponseReader
{
    private const int PlainTextLengthMax = 500;

    public static async Task<T> ReadJsonAsync<T>(
        HttpResponseMessage response, JsonTypeInfo<T> type, CancellationToken cancellationToken)
    {
        var body = await response.Content.ReadAsByteArrayAsync(cancellationToken).ConfigureAwait(false);
        return Parse(body, type) ?? throw new MillraceException(
            "The response is not the expected JSON. Check that the URL points to a Millrace server.",
            response.StatusCode);
    }

    public static async Task<MillraceException> ReadErrorAsync(
        HttpResponseMessage response, TimeProvider time, CancellationToken cancellationToken)
    {
        var body = await response.Content.ReadAsByteArrayAsync(cancellationToken).ConfigureAwait(false);
        var problem = Parse(body, ClientJson.Default.Problem);
        return new(problem?.ToString() ?? Describe(response, body), response.StatusCode, problem,
            GetRetryAfter(response, time));
    }

    public static TimeSpan? GetRetryAfter(HttpResponseMessage response, TimeProvider time)
    {
        var header = response.Headers.RetryAfter;
        var delay = header?.Delta ?? (header?.Date - time.GetUtcNow());
        return delay < TimeSpan.Zero ? TimeSpan.Zero : delay;
    }

    private static string Describe(HttpResponseMessage response, byte[] body)
    {
        if (response.Headers.Location is { } location)
            return $"The server redirected to '{location}'. If you trust that server with your API key, use its URL.";
        return response.Content.Headers.ContentType?.MediaType == "text/plain"
            && body.Length is > 0 and <= PlainTextLengthMax
            ? Encoding.UTF8.GetString(body).Trim()
            : $"The server returned {(int)response.StatusCode} {response.ReasonPhrase}.";
    }

    private static T? Parse<T>(byte[] body, JsonTypeInfo<T> type)
    {
        try
        {
            return JsonSerializer.Deserialize(body, type);
        }
        catch (JsonException)
        {
            return default;
        }
    }
}
