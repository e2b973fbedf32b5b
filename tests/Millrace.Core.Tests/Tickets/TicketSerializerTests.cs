using System.Text;
using System.Text.Json.Nodes;
using CsCheck;
using Millrace.Core.Tickets;

namespace Millrace.Core.Tests.Tickets;

public sealed class TicketSerializerTests
{
    [Fact]
    public void Read_AfterWrite_RoundTrips() => TicketGen.Tickets.Sample(ticket =>
    {
        var reading = TicketSerializer.Read(TicketSerializer.Write(ticket));

        Assert.Null(reading.Error);
        Assert.Equal(ticket, reading.Value);
    });

    [Fact]
    public void Write_WithTypicalTicket_FitsInOneKilobyte() => TicketGen.Tickets.Sample(ticket =>
        Assert.InRange(TicketSerializer.Write(ticket).Length, 1, 1024));

    [Fact]
    public void Write_WithInvalidTicket_Throws()
    {
        var ticket = TicketGen.Tickets.Single() with { Deadline = default };

        var refused = Assert.Throws<ArgumentException>(() => TicketSerializer.Write(ticket));

        Assert.Contains("deadline is out of range", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Read_WithUnknownField_PreservesField()
    {
        var text = ModifyJson(form => form["colour"] = new JsonObject { ["of"] = "tomorrow" });

        var again = TicketSerializer.Write(TicketSerializer.Read(text).Value!);

        Assert.Equal("tomorrow", JsonNode.Parse(again)!["colour"]!["of"]!.GetValue<string>());
    }

    [Theory]
    [InlineData("v", "2", "version is 2")]
    [InlineData("v", null, "version is missing")]
    [InlineData("id", null, "'id'")]
    [InlineData("id", "\"x\"", "not a valid ticket")]
    [InlineData("tenant", "\"\"", "'tenant'")]
    [InlineData("transform", null, "'transform'")]
    [InlineData("source", null, "'source'")]
    [InlineData("lane", "9", "lane '9' is unknown")]
    [InlineData("cell", "-1", "'cell' field is missing or negative")]
    [InlineData("sha256", "\"ABC\"", "'sha256'")]
    [InlineData("attempt", "0", "'attempt'")]
    [InlineData("deadlineMs", "9223372036854775807", "deadline is out of range")]
    [InlineData("remainingMs", "-5", "deadline is out of range")]
    public void Read_WithInvalidField_ReportsField(string field, string? value, string reason)
    {
        var text = ModifyJson(form => form[field] = value is null ? null : JsonNode.Parse(value));

        var reading = TicketSerializer.Read(text);

        Assert.Null(reading.Value);
        Assert.Contains(reason, reading.Error, StringComparison.Ordinal);
    }

    [Fact]
    public void Read_WithArbitraryBytes_NeverThrows() => Gen.Byte.Array[0, 300].Sample(bytes =>
        Assert.True(TicketSerializer.Read(bytes) is { Value: null, Error.Length: > 0 }));

    [Fact]
    public void Read_WhenTooLong_IsRejected()
    {
        var text = ModifyJson(form => form["x"] = new string('x', TicketSerializer.BytesMax));

        Assert.Contains("the limit is", TicketSerializer.Read(text).Error, StringComparison.Ordinal);
    }

    private static byte[] ModifyJson(Action<JsonNode> change)
    {
        var form = JsonNode.Parse(TicketSerializer.Write(TicketGen.Tickets.Single()))!;
        change(form);
        return Encoding.UTF8.GetBytes(form.ToJsonString());
    }
}
