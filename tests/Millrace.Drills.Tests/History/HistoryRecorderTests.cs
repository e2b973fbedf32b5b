using Millrace.Drills.History;

namespace Millrace.Drills.Tests.History;

public sealed class HistoryRecorderTests
{
    [Fact]
    public void Append_WritesLineThatRoundTrips()
    {
        using var lines = new StringWriter();
        var history = new HistoryRecorder(lines, TimeProvider.System);

        history.Append(
            new() { Process = "client-1", F = Operation.Submit, Key = "k", Type = EntryType.Info, Units = 2 });
        history.Append(new() { Process = "client-1", F = Operation.Submit, Key = "k", Type = EntryType.Info });

        var read = lines.ToString().Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(HistorySerializer.Read);
        Assert.Equal(history.Entries, read);
        Assert.Equal([0, 1], history.Entries.Select(entry => entry.Index));
    }

    [Fact]
    public void Write_UsesExpectedFieldNames()
    {
        var line = HistorySerializer.Write(
            new() { F = Operation.Poll, Type = EntryType.Ok, JobId = "j", Sha256 = "s" });

        Assert.Equal("""{"index":0,"tNs":0,"f":"look","type":"ok","jobId":"j","sha256":"s"}""", line);
    }
}
