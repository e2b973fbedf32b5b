using System.Globalization;
using System.Net.Http.Headers;
using Microsoft.Extensions.Options;
using Millrace.Core.Webhooks;
using Millrace.Outbound;

namespace Millrace.Webhooks.Sending;

/// <summary>
/// Performs a single delivery attempt: signs the message, sends it and classifies the response. The response body is
/// not read.
/// </summary>
internal sealed class WebhookPoster(
    GuardedClient client, SenderMetrics metrics, IOptions<SenderOptions> options, TimeProvider time)
{
    private static readonly ProductInfoHeaderValue Agent = new(
        "Millrace", typeof(WebhookPoster).Assembly.GetName().Version?.ToString(3) ?? "0");

    /// <summary>Sends a message. If the call is canceled, the receiver might still have received the message.</summary>
    public async Task<(WebhookVerdict Verdict, WebhookAttempt Try)> SendAsync(
        Message message, CancellationToken cancellationToken)
    {
        var (at, start) = (time.GetUtcNow(), time.GetTimestamp());
        var call = new OutboundCall
        {
            Url = message.Url.AbsoluteUri,
            CreateRequest = url => CreateRequest(url, message, at),
            Timeout = options.Value.Timeout,
        };
        using var answer = await client.SendAsync(call, cancellationToken);
        var took = time.GetElapsedTime(start);
        var status = answer.Response is { } response ? (int)response.Status : (int?)null;
        var verdict = status is { } code
            ? WebhookVerdict.FromResponse(code, GetRetryDelay(answer.Response!.Headers.RetryAfter))
            : WebhookVerdict.NoResponse;
        metrics.RecordAttempt(verdict.Result, took);
        return (verdict,
            new WebhookAttempt(at, (long)took.TotalMilliseconds, status, GetFailureReason(answer, verdict, status)));
    }

    private static HttpRequestMessage CreateRequest(Uri url, Message message, DateTimeOffset at)
    {
        var content = new ByteArrayContent(message.Body);
        content.Headers.ContentType = new MediaTypeHeaderValue("application/json", "utf-8");
        var request = new HttpRequestMessage(HttpMethod.Post, url) { Content = content };
        var signature = WebhookSignature.Compute(message.Secrets, message.Id, at, message.Body);
        request.Headers.Add("webhook-id", message.Id);
        request.Headers.Add("webhook-timestamp", at.ToUnixTimeSeconds().ToString(CultureInfo.InvariantCulture));
        request.Headers.TryAddWithoutValidation("webhook-signature", signature);
        request.Headers.UserAgent.Add(Agent);
        return request;
    }

    private TimeSpan? GetRetryDelay(RetryConditionHeaderValue? header) =>
        header?.Delta ?? (header?.Date is { } date ? date - time.GetUtcNow() : null);

    private static string GetFailureReason(OutboundResult answer, WebhookVerdict verdict, int? status) =>
        verdict.Result switch
        {
            WebhookResult.Delivered => "",
            _ when answer.Fault is { } fault => fault.Reason,
            _ when status is >= 300 and < 400 => "The endpoint returned a redirect. Redirects are not followed.",
            WebhookResult.Gone => "The endpoint no longer accepts messages.",
            _ => "The endpoint did not return a 2xx status.",
        };
}

/// <summary>A webhook message and its destination.</summary>
/// <param name="Id">The value of the <c>webhook-id</c> header.</param>
/// <param name="Body">The exact bytes to sign and send.</param>
/// <param name="Url">The endpoint's URL, or a URL under it.</param>
/// <param name="Secrets">The endpoint's secrets. The message is signed with each one.</param>
internal sealed record Message(string Id, byte[] Body, Uri Url, IReadOnlyList<WebhookSecret> Secrets);
