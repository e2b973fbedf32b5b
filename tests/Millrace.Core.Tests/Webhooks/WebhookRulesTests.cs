using System.Text;
using CsCheck;
using Millrace.Core.Jobs;
using Millrace.Core.Tests.Jobs;
using Millrace.Core.Webhooks;
using Millrace.Imaging.Conversions;

namespace Millrace.Core.Tests.Webhooks;

public sealed class WebhookRulesTests
{
    private static readonly DateTimeOffset Now = new(2026, 11, 25, 3, 0, 0, TimeSpan.Zero);
    private static readonly TimeSpan OffAfter = TimeSpan.FromDays(5);

    [Fact]
    public void Endpoint_AfterGone_IsDisabledUntilSuccess()
    {
        var off = EndpointState.Create("u").WithResult(WebhookResult.Gone, Now, OffAfter);

        Assert.False(off.IsOn);
        Assert.False(off.WithResult(WebhookResult.Failed, Now, OffAfter).IsOn);
        Assert.True(off.WithResult(WebhookResult.Delivered, Now, OffAfter).IsOn);
    }

    [Fact]
    public void Endpoint_IsDisabledOnlyAfterGoneOrDaysOfFailures() =>
        Gen.Select(Gen.Int[0, 2], Gen.Int[0, 50]).Array[0, 40].Sample(history =>
        {
            var (state, now, failingSince) = (EndpointState.Create("u"), Now, (DateTimeOffset?)null);
            var isOff = false;
            foreach (var (kind, hours) in history)
            {
                now += TimeSpan.FromHours(hours);
                var result = (WebhookResult)kind;
                isOff = result != WebhookResult.Delivered && (isOff || result == WebhookResult.Gone
                    || (failingSince is { } since && now - since >= OffAfter));
                failingSince = result == WebhookResult.Delivered ? null : failingSince ?? now;
                state = state.WithResult(result, now, OffAfter);
                if (state.IsOn == isOff) return false;
            }
            return true;
        });

    [Theory]
    [InlineData(23, false)]
    [InlineData(24, true)]
    [InlineData(64, true)]
    [InlineData(65, false)]
    public void Secret_Parse_EnforcesLengthLimits(int bytes, bool isSecret) =>
        Assert.Equal(isSecret, WebhookSecret.Parse("whsec_" + Convert.ToBase64String(new byte[bytes])) is not null);

    [Theory]
    [InlineData(null)]
    [InlineData("")]
    [InlineData("whsec_")]
    [InlineData("MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSw")]
    [InlineData("WHSEC_MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSw")]
    [InlineData("whsec_not base64 at all, not at all!")]
    public void Secret_WithInvalidFormat_IsRejected(string? text) => Assert.Null(WebhookSecret.Parse(text));

    [Fact]
    public void Secret_ToString_DoesNotRevealSecret()
    {
        const string text = "whsec_MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSw";

        Assert.DoesNotContain("MfKQ", $"{WebhookSecret.Parse(text)}", StringComparison.Ordinal);
        Assert.DoesNotContain("MfKQ",
            new WebhookEndpointSettings { Tenant = "t", Name = "n", Secrets = [text] }.ToString(),
            StringComparison.Ordinal);
    }

    // The example from the reference libraries of the Standard Webhooks specification.
    [Fact]
    public void Signature_MatchesSpecificationExample()
    {
        var secret = WebhookSecret.Parse("whsec_MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSw")!;
        var at = DateTimeOffset.FromUnixTimeSeconds(1614265330);

        var one = WebhookSignature.Compute([secret], "msg_p5jXN8AQM9LWM0D4loKWxJek", at, """{"test": 2432232314}"""u8);
        var two = WebhookSignature.Compute(
            [secret, secret], "msg_p5jXN8AQM9LWM0D4loKWxJek", at, """{"test": 2432232314}"""u8);

        Assert.Equal("v1,g0hM9SsE+OTPJTGt/tmIKtSyZlE3uFJELVlNIOLJ1OE=", one);
        Assert.Equal(one + " " + one, two);
    }

    [Fact]
    public void MessageId_IsUniquePerEventAndContainsNoPeriod()
    {
        var id = Guid.Parse("0192d3b0-6d3f-7c55-a1f4-3c9f4f0a7b11");

        var ids = WebhookEvents.All.Select(told => WebhookEvents.GetMessageId(id, told)).ToList();

        Assert.Equal("msg_0192d3b06d3f7c55a1f43c9f4f0a7b11_succeeded", ids[0]);
        Assert.Equal(ids.Count, ids.Distinct().Count());
        Assert.All(ids, text => Assert.DoesNotContain('.', text));
        Assert.All(WebhookEvents.All, told => Assert.Equal(told, WebhookEvents.FromTypeName(told.ToTypeName())));
    }

    [Fact]
    public void Body_ForAnyJob_IsDeterministicJson() =>
        Gen.Select(JobGen.Records, JobGen.Outcomes).Sample((record, outcome) =>
        {
            var body = WebhookBody.Write(record, outcome);
            using var json = System.Text.Json.JsonDocument.Parse(body);
            return body.AsSpan().SequenceEqual(WebhookBody.Write(record, outcome))
                && json.RootElement.GetProperty("type").GetString() == WebhookEvents.From(outcome).ToTypeName()
                && json.RootElement.GetProperty("data").GetProperty("id").GetGuid() == outcome.Id;
        });

    [Fact]
    public void Body_ForExpiredJob_HasFailedTypeAndExpiredState() =>
        Gen.Select(JobGen.Records, JobGen.Outcomes).Sample((record, any) =>
        {
            var outcome = JobOutcome.Failed(
                record, new(ConversionFailure.NotWorkedOn, "Too late."), any.Attempt, 0, record.ExpiresAt);
            using var json = System.Text.Json.JsonDocument.Parse(WebhookBody.Write(record, outcome));
            Assert.Equal("job.failed", json.RootElement.GetProperty("type").GetString());
            Assert.Equal("expired", json.RootElement.GetProperty("data").GetProperty("state").GetString());
        });

    [Fact]
    public void Body_WithDamagedSource_FlagsResults() =>
        Gen.Select(JobGen.Records, JobGen.Outcomes).Sample((record, outcome) =>
        {
            using var json = System.Text.Json.JsonDocument.Parse(WebhookBody.Write(record, outcome));
            var told = json.RootElement.GetProperty("data").GetProperty("transforms").EnumerateArray()
                .Select(each => each.TryGetProperty("result", out var result)
                    && result.TryGetProperty("damaged", out var damaged) && damaged.GetBoolean());
            Assert.Equal(outcome.Transforms.Select(each => each.Result?.IsDamaged == true), told);
        });

    [Fact]
    public void Serializer_RoundTripsStoredObjects() =>
        Gen.Select(Gen.Guid, JobGen.Tenant, JobGen.Time, Gen.Bool, Gen.Int[0, 9]).Sample((id, tenant, at, flag, n) =>
        {
            var due = new WebhookDue(tenant, id, at, flag);
            var state = new EndpointState("https://example.com/", flag ? at : null, flag ? null : at, "x");
            var delivery = new WebhookDelivery
            {
                Id = id,
                Tenant = tenant,
                MessageId = "m",
                Type = "job.failed",
                Endpoint = "e",
                State = (DeliveryState)(n % 3),
                BegunAt = at,
                NextAt = flag ? at : null,
                Tries = n,
                Log = [.. Enumerable.Range(0, n).Select(i => new WebhookAttempt(at, i, flag ? 500 : null, "why"))],
            };
            var read = WebhookSerializer.ReadDelivery(WebhookSerializer.Write(delivery))!;
            Assert.Equal(due, WebhookSerializer.ReadDue(WebhookSerializer.Write(due)));
            Assert.Equal(state, WebhookSerializer.ReadState(WebhookSerializer.Write(state)));
            Assert.Equal(delivery.Log, read.Log);
            Assert.Equal(delivery with { Log = [] }, read with { Log = [] });
            Assert.Equal(at, WebhookKeys.ParseDueTime(WebhookKeys.GetDueKey(due)));
            Assert.Equal(id, WebhookKeys.ParseJobId(WebhookKeys.GetDeliveryKey(tenant, id)));
        });

    [Fact]
    public void Serializer_WithArbitraryText_ReturnsNull() => Gen.String.Sample(text =>
    {
        var bytes = Encoding.UTF8.GetBytes(text);
        return WebhookSerializer.ReadDue(bytes) is null && WebhookSerializer.ReadDelivery(bytes) is null
            && WebhookSerializer.ReadState(bytes) is null;
    });

    [Theory]
    [InlineData("{}")]
    [InlineData("""{"v":1}""")]
    [InlineData("""{"v":2,"value":{"tenant":"t","job":ID,"at":"2026-01-01T00:00:00Z","isReplay":true}}""")]
    [InlineData("""{"v":1,"value":{"job":ID,"at":"2026-01-01T00:00:00Z","isReplay":true}}""")]
    [InlineData("""{"v":1,"value":{"tenant":"t","job":ID,"isReplay":true}}""")]
    [InlineData("""{"v":1,"value":{"tenant":null}}""")]
    public void ReadDue_WithMissingField_ReturnsNull(string text) =>
        Assert.Null(WebhookSerializer.ReadDue(Encoding.UTF8.GetBytes(
            text.Replace("ID", "\"0192d3b0-6d3f-7c55-a1f4-3c9f4f0a7b11\"", StringComparison.Ordinal))));

    [Fact]
    public void DueKeys_SortByTime() => Gen.Select(JobGen.Time, JobGen.Time, Gen.Guid, Gen.Guid).Sample((a, b, x, y) =>
    {
        var (first, second) =
            (WebhookKeys.GetDueKey(new("t", x, a, false)), WebhookKeys.GetDueKey(new("u", y, b, true)));
        return a == b || a < b == first.CompareTo(second) < 0;
    });

    [Fact]
    public void WithAttempt_WhenLogIsFull_KeepsLatestAttempts()
    {
        var delivery = new WebhookDelivery
        {
            Id = Guid.Empty,
            Tenant = "t",
            MessageId = "m",
            Type = "x",
            Endpoint = "e",
            State = DeliveryState.Pending,
            BegunAt = Now,
        };
        for (var i = 0; i < 100; i++) delivery = delivery.WithAttempt(new WebhookAttempt(Now, i, 500, ""));

        Assert.Equal(100, delivery.Tries);
        Assert.Equal(WebhookDelivery.LogMax, delivery.Log.Count);
        Assert.Equal(99, delivery.Log[^1].DurationMs);
    }
}
