using System.Text;
using System.Text.Json.Nodes;
using CsCheck;
using Millrace.Core.Jobs;
using Millrace.Imaging.Conversions;

namespace Millrace.Core.Tests.Jobs;

public sealed class JobSerializerTests
{
    [Fact]
    public void ReadRecord_AfterWrite_RoundTrips() => JobGen.Records.Sample(record =>
    {
        var read = JobSerializer.ReadRecord(JobSerializer.Write(record)).Value!;

        Assert.Equal(record.Transforms, read.Transforms);
        Assert.Equal(record, read with { Transforms = record.Transforms });
    });

    [Fact]
    public void ReadOutcome_AfterWrite_RoundTrips() => JobGen.Outcomes.Sample(outcome =>
    {
        var read = JobSerializer.ReadOutcome(JobSerializer.Write(outcome)).Value!;

        Assert.Equal(outcome.Transforms, read.Transforms);
        Assert.Equal(outcome, read with { Transforms = outcome.Transforms });
    });

    [Fact]
    public void ReadClaim_AfterWrite_RoundTrips() => JobGen.Claims.Sample(claim =>
        Assert.Equal(claim, JobSerializer.ReadClaim(JobSerializer.Write(claim)).Value));

    [Fact]
    public void ReadIdempotency_AfterWrite_RoundTrips() => JobGen.Entries.Sample(entry =>
        Assert.Equal(entry, JobSerializer.ReadIdempotency(JobSerializer.Write(entry)).Value));

    [Fact]
    public void ReadDead_AfterWrite_RoundTrips() => JobGen.Dead.Sample(dead =>
        Assert.Equal(dead, JobSerializer.ReadDead(JobSerializer.Write(dead)).Value));

    [Fact]
    public void Read_WithArbitraryBytes_NeverThrows() => Gen.Byte.Array[0, 300].Sample(bytes =>
    {
        Assert.Null(JobSerializer.ReadRecord(bytes).Value);
        Assert.Null(JobSerializer.ReadOutcome(bytes).Value);
        Assert.Null(JobSerializer.ReadClaim(bytes).Value);
        Assert.Null(JobSerializer.ReadIdempotency(bytes).Value);
        Assert.NotEmpty(JobSerializer.ReadDead(bytes).Error!);
    });

    [Fact]
    public void ReadRecord_WithUnknownField_IgnoresField()
    {
        var text = ModifyJson(JobSerializer.Write(JobGen.Records.Single()), form => form["colour"] = "of tomorrow");

        Assert.NotNull(JobSerializer.ReadRecord(text).Value);
    }

    [Theory]
    [InlineData("v", "2", "The format version is 2")]
    [InlineData("id", null, "has no ID")]
    [InlineData("tenant", "\"\"", "has no ID or tenant")]
    [InlineData("expiresAt", null, "expiration time")]
    [InlineData("source", null, "invalid source")]
    [InlineData("source", "{\"key\":\"../x\"}", "invalid source")]
    [InlineData("watermark", "{}", "invalid watermark")]
    [InlineData("transforms", "[]", "invalid transforms")]
    [InlineData("transforms", "[null]", "invalid transforms")]
    [InlineData("transforms", "[{\"name\":\"A\",\"transform\":\"\"}]", "invalid transforms")]
    [InlineData(
        "transforms", "[{\"name\":\"a\",\"transform\":\"\"},{\"name\":\"a\",\"transform\":\"\"}]",
        "invalid transforms")]
    [InlineData("acceptedAt", "\"yesterday\"", "The JSON is invalid")]
    public void ReadRecord_WithInvalidField_ReportsField(string field, string? value, string reason)
    {
        var text = ModifyJson(
            JobSerializer.Write(JobGen.Records.Single()),
            form => form[field] = value is null ? null : JsonNode.Parse(value));

        var reading = JobSerializer.ReadRecord(text);

        Assert.Null(reading.Value);
        Assert.Contains(reason, reading.Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("attempt", null, "attempt ID")]
    [InlineData("finishedAt", null, "no finish time")]
    [InlineData("cancelled", "true", "either be canceled or contain transforms")]
    [InlineData("transforms", "[]", "either be canceled or contain transforms")]
    [InlineData("transforms", "[{\"name\":\"a\"}]", "invalid transform")]
    public void ReadOutcome_WithInvalidField_ReportsField(string field, string? value, string reason)
    {
        var outcome = JobGen.Outcomes.Where(outcome => !outcome.IsCancelled).Single();
        var text = ModifyJson(
            JobSerializer.Write(outcome), form => form[field] = value is null ? null : JsonNode.Parse(value));

        var reading = JobSerializer.ReadOutcome(text);

        Assert.Null(reading.Value);
        Assert.Contains(reason, reading.Error, StringComparison.Ordinal);
    }

    [Fact]
    public void ReadOutcome_WithUnknownFailureCode_PreservesCode()
    {
        var outcome = JobGen.Outcomes.Single() with
        {
            IsCancelled = false,
            Transforms = [new("a", null, new JobFailure((ConversionFailure)999, "A failure from a newer build."))],
        };

        var read = JobSerializer.ReadOutcome(JobSerializer.Write(outcome)).Value!;

        Assert.Equal((ConversionFailure)999, read.Transforms[0].Failure!.Failure);
    }

    private static byte[] ModifyJson(byte[] text, Action<JsonNode> change)
    {
        var form = JsonNode.Parse(text)!;
        change(form);
        return Encoding.UTF8.GetBytes(form.ToJsonString());
    }
}
