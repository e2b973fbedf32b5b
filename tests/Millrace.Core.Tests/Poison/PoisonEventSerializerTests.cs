using System.Text;
using System.Text.Json.Nodes;
using CsCheck;
using Millrace.Core.Poison;

namespace Millrace.Core.Tests.Poison;

public sealed class PoisonEventSerializerTests
{
    [Fact]
    public void Read_AfterWrite_RoundTrips() => PoisonGen.Events.Sample(happened =>
        Assert.Equal(happened, PoisonEventSerializer.Read(PoisonEventSerializer.Write(happened)).Value));

    [Fact]
    public void Read_WithUnknownField_IgnoresField()
    {
        var text = ModifyJson(form => form["colour"] = new JsonObject { ["of"] = "tomorrow" });

        Assert.Equal(Strike, PoisonEventSerializer.Read(text).Value);
    }

    [Fact]
    public void Read_WithUnknownCause_TreatsCauseAsSignal()
    {
        var read = PoisonEventSerializer.Read(ModifyJson(form => form["cause"] = 77)).Value;

        Assert.Equal(CrashCause.Signal, Assert.IsType<PoisonEvent.Struck>(read).Strike.Cause);
    }

    [Theory]
    [InlineData("v", "2", "version is 2")]
    [InlineData("v", null, "version is missing")]
    [InlineData("id", null, "'id'")]
    [InlineData("id", "\"x\"", "not a valid event")]
    [InlineData("by", null, "'by'")]
    [InlineData("kind", "\"praise\"", "kind 'praise' is unknown")]
    [InlineData("tenant", "\"\"", "no tenant")]
    [InlineData("cause", null, "no cause")]
    [InlineData("fingerprint", "\"abc\"", "event's fingerprint")]
    [InlineData("atMs", "-1", "timestamp")]
    [InlineData("atMs", "9223372036854775807", "timestamp")]
    public void Read_WithInvalidField_ReportsField(string field, string? value, string reason)
    {
        var reading = PoisonEventSerializer.Read(
            ModifyJson(form => form[field] = value is null ? null : JsonNode.Parse(value)));

        Assert.Null(reading.Value);
        Assert.Contains(reason, reading.Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("request", null, "no valid request fingerprint")]
    [InlineData("request", "\"abc\"", "no valid request fingerprint")]
    [InlineData("strike", null, "no 'strike' field")]
    public void Read_WhenAcquittalLacksField_ReportsField(string field, string? value, string reason)
    {
        var acquittal = PoisonGen.Acquit(200, 1, 2, 1, TimeSpan.FromMinutes(5));
        var reading = PoisonEventSerializer.Read(
            ModifyJson(acquittal, form => form[field] = value is null ? null : JsonNode.Parse(value)));

        Assert.Null(reading.Value);
        Assert.Contains(reason, reading.Error, StringComparison.Ordinal);
    }

    [Fact]
    public void Read_WhenStrikeHasInvalidRequest_KeepsStrikeWithoutRequest()
    {
        var text = ModifyJson(
            PoisonGen.Loss(1, 2, 1, TimeSpan.FromMinutes(4)), form => form["request"] = JsonNode.Parse("\"abc\""));

        var strike = Assert.IsType<PoisonEvent.Struck>(PoisonEventSerializer.Read(text).Value).Strike;

        Assert.Equal((CrashCause.Worker, null), (strike.Cause, strike.Request));
    }

    [Fact]
    public void Write_WithLossAndAcquittal_GivesTheStoredFormat()
    {
        var (hash, build) = (2.ToString("x64", null), PoisonGen.Image(2).Text[65..]);
        var request = PoisonGen.Request(2, 1)!.Value.Text;

        AssertWritten(
            $"{{'v':1,'kind':'strike','id':'00000001-0000-0000-0000-000000000000','fingerprint':'{hash}/{build}',"
            + $"'atMs':1795478640000,'by':'worker-1','tenant':'tenant-1','cause':4,'request':'{request}',"
            + "'work':'jpeg/webp','round':2,'isolated':true}",
            PoisonGen.Loss(1, 2, 1, TimeSpan.FromMinutes(4)));
        AssertWritten(
            $"{{'v':1,'kind':'acquittal','id':'000000c8-0000-0000-0000-000000000000','fingerprint':'{hash}/{build}',"
            + $"'atMs':1795478700000,'by':'worker-2','request':'{request}',"
            + "'strike':'00000001-0000-0000-0000-000000000000'}",
            PoisonGen.Acquit(200, 1, 2, 1, TimeSpan.FromMinutes(5)));
        Assert.DoesNotContain(
            "request", Encoding.UTF8.GetString(PoisonEventSerializer.Write(Strike)), StringComparison.Ordinal);
    }

    [Fact]
    public void KilledKernel_IsWrittenAsItsCause_AndIsAlsoReadFromTheStoredFlag()
    {
        var killed = new PoisonEvent.Struck(((PoisonEvent.Struck)Strike).Strike with { Cause = CrashCause.Killed });

        var written = JsonNode.Parse(PoisonEventSerializer.Write(killed))!;
        var flagged = ModifyJson(form => (form["cause"], form["killed"]) = (4, true));

        Assert.Equal((6, null), ((int)written["cause"]!, written["killed"]));
        Assert.Equal(killed, PoisonEventSerializer.Read(flagged).Value);
    }

    [Fact]
    public void Read_OfTwoCrashesWithoutRounds_QuarantinesTheImage()
    {
        var state = new PoisonState(new());
        foreach (var id in (int[])[1, 2])
        {
            var stored = ModifyJson(
                PoisonGen.Strike(id, 2, 3, TimeSpan.Zero), form => (form["round"], form["isolated"]) = (0, false));
            state = state.Apply(PoisonEventSerializer.Read(stored).Value!);
        }

        Assert.Equal(PoisonVerdict.Quarantined, state.GetHistory(PoisonGen.Image(2), PoisonGen.Start).Verdict);
    }

    [Theory]
    [InlineData(null)]
    [InlineData("a kind that is far too long to be one of ours")]
    public void Read_WithMissingOrInvalidWorkKind_ChargesNoWork(string? work)
    {
        var read = PoisonEventSerializer.Read(ModifyJson(form => form["work"] = work)).Value;

        Assert.Equal(PoisonGen.WithWorkKind(Strike, WorkKind.None), read);
    }

    [Fact]
    public void Read_WithArbitraryBytes_NeverThrows() => Gen.Byte.Array[0, 300].Sample(bytes =>
        Assert.True(PoisonEventSerializer.Read(bytes) is { Value: null, Error.Length: > 0 }));

    [Fact]
    public void Write_WhenEventExceedsSizeLimit_Throws()
    {
        var strike = ((PoisonEvent.Struck)Strike)
            .Strike with
        { Witness = new string('w', PoisonEventSerializer.BytesMax) };

        Assert.Throws<ArgumentException>(() => PoisonEventSerializer.Write(new PoisonEvent.Struck(strike)));
    }

    private static PoisonEvent Strike { get; } = PoisonGen.Strike(1, 2, 3, TimeSpan.FromMinutes(4));

    private static void AssertWritten(string expected, PoisonEvent happened) =>
        Assert.Equal(expected.Replace('\'', '"'), Encoding.UTF8.GetString(PoisonEventSerializer.Write(happened)));

    private static byte[] ModifyJson(Action<JsonNode> change) => ModifyJson(Strike, change);

    private static byte[] ModifyJson(PoisonEvent happened, Action<JsonNode> change)
    {
        var form = JsonNode.Parse(PoisonEventSerializer.Write(happened))!;
        change(form);
        return Encoding.UTF8.GetBytes(form.ToJsonString());
    }
}
