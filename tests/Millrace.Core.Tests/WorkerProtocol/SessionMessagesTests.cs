using CsCheck;
using Millrace.Core.WorkerProtocol;

namespace Millrace.Core.Tests.WorkerProtocol;

public sealed class SessionMessagesTests
{
    private static readonly string[] Kinds = ["", "hello\n", "welcome\n", "pace\n", "started\n"];

    [Fact]
    public void ParseHello_AfterFormat_RoundTrips()
    {
        var worker = new WorkerIdentity("w1", new Guid(7, 0, 0, new byte[8]), "kernel 1; libvips 8", 3);

        Assert.Equal(worker, SessionMessages.ParseHello(SessionMessages.FormatHello(worker)));
    }

    [Fact]
    public void FormatHello_WithLineBreaks_ReplacesThemWithSpaces()
    {
        var worker = new WorkerIdentity("w\n1", Guid.Empty, "b\r\nc", 3);

        Assert.Equal(worker with { Name = "w 1", Build = "b c" },
            SessionMessages.ParseHello(SessionMessages.FormatHello(worker)));
    }

    [Fact]
    public void Parse_EachMessageType_RoundTrips()
    {
        var now = DateTimeOffset.FromUnixTimeMilliseconds(1_790_000_000_123);

        Assert.Equal(now, SessionMessages.ParseWelcome(SessionMessages.FormatWelcome(now)));
        Assert.Equal(2.5, SessionMessages.ParsePace(SessionMessages.FormatPace(2.5)));
        Assert.Equal(Guid.Empty, SessionMessages.ParseStarted(SessionMessages.FormatStarted(Guid.Empty)));
        Assert.Equal(Guid.Empty, SessionMessages.ParseLeft(SessionMessages.FormatLeft(Guid.Empty)));
    }

    [Fact]
    public void Parse_WithArbitraryText_NeverThrows() => Gen.String.Sample(text =>
    {
        foreach (var message in Kinds.Select(kind => kind + text))
        {
            _ = SessionMessages.ParseHello(message);
            _ = SessionMessages.ParseWelcome(message);
            _ = SessionMessages.ParsePace(message);
            _ = SessionMessages.ParseStarted(message);
            _ = SessionMessages.ParseLeft(message);
        }
    });
}
