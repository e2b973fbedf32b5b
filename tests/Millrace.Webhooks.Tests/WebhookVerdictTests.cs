using CsCheck;
using Millrace.Core.Webhooks;
using Millrace.Webhooks.Sending;

namespace Millrace.Webhooks.Tests;

public sealed class WebhookVerdictTests
{
    private static readonly WebhookVerdict Failed = WebhookVerdict.NoResponse;

    [Theory]
    [InlineData(200, WebhookResult.Delivered)]
    [InlineData(204, WebhookResult.Delivered)]
    [InlineData(299, WebhookResult.Delivered)]
    [InlineData(301, WebhookResult.Failed)]
    [InlineData(307, WebhookResult.Failed)]
    [InlineData(400, WebhookResult.Failed)]
    [InlineData(404, WebhookResult.Failed)]
    [InlineData(410, WebhookResult.Gone)]
    [InlineData(429, WebhookResult.Failed)]
    [InlineData(500, WebhookResult.Failed)]
    public void FromResponse_WithStatus_FollowsStandardWebhooks(int status, WebhookResult result) =>
        Assert.Equal(new WebhookVerdict(result, null), WebhookVerdict.FromResponse(status, null));

    [Theory]
    [InlineData(429, 60, 60)]
    [InlineData(503, 60, 60)]
    [InlineData(503, 90_000, 3600)]
    [InlineData(503, -5, null)]
    [InlineData(500, 60, null)]
    public void FromResponse_WithRetryAfter_ClampsDelay(int status, int seconds, int? wait) => Assert.Equal(
        wait, (int?)WebhookVerdict.FromResponse(status, TimeSpan.FromSeconds(seconds)).Wait?.TotalSeconds);

    [Fact]
    public void GetDelay_WithoutJitter_FollowsSchedule()
    {
        var tries = Enumerable.Range(1, WebhookRetries.AttemptsMax);

        var waits = tries.Select(count => WebhookRetries.GetDelay(count, Failed, 0));

        Assert.Equal(
            [
                "00:00:05", "00:05:00", "00:30:00", "02:00:00", "05:00:00", "10:00:00", "14:00:00", "20:00:00",
                "1.00:00:00", "",
            ],
            waits.Select(wait => wait.ToString()));
    }

    [Fact]
    public void GetDelay_WithJitter_AddsAtMostTwentyPercent() =>
        Gen.Select(Gen.Int[1, 9], Gen.Double[0, 1]).Sample((tries, chance) =>
        {
            var least = WebhookRetries.GetDelay(tries, Failed, 0)!.Value;
            var wait = WebhookRetries.GetDelay(tries, Failed, chance)!.Value;
            return wait >= least && wait <= least * 1.2;
        });

    [Fact]
    public void GetDelay_WithLongerRetryAfter_UsesRetryAfter()
    {
        var busy = WebhookVerdict.FromResponse(503, TimeSpan.FromMinutes(2));

        Assert.Equal(TimeSpan.FromMinutes(2), WebhookRetries.GetDelay(1, busy, 0));
        Assert.Equal(TimeSpan.FromMinutes(5), WebhookRetries.GetDelay(2, busy, 0));
    }
}
