using System.Globalization;
using System.Security.Cryptography;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Options;
using Millrace.Core.Tickets;
using Millrace.Core.Usage;
using Millrace.Imaging.Formats;
using Millrace.Metering;
using Millrace.Testing;

namespace Millrace.Victim.Journals;

/// <summary>Writes usage records and prints the ID of each acknowledged record to standard output.</summary>
internal sealed class RecordingScenario : IDisposable
{
    private const int Threads = 4;
    private const int HeldMax = 200;
    private readonly MeteringPipeline _recording;

    public RecordingScenario(string folder)
    {
        var options = new MeteringOptions
        {
            Folder = folder,
            Recorder = "victim",
            FileBytes = 16 * 1024,
            HeldMax = HeldMax,
            FlushInterval = TimeSpan.FromMilliseconds(10),
        };
        _recording = new MeteringPipeline(
            Options.Create(options), null, null, new MeteringMetrics(new NoMeters()), new Random(1),
            TimeProvider.System, NullLoggerFactory.Instance);
        Print("ready");
    }

    public Task RecordAsync() => Task.WhenAll(Enumerable.Range(0, Threads).Select(number => Task.Run(() =>
    {
        for (var count = 0; ; count++) Record(number, count);
    })));

    /// <summary>
    /// Records while the disk is full. Prints the record count when new work is first rejected and when the buffer is
    /// full, then lifts the limit and prints the number of records written.
    /// </summary>
    public async Task FillAsync()
    {
        for (var count = 0; count < 10; count++) Record(0, count);
        FileLimit.Set(bytes: 100);
        var kept = 0;
        while (_recording.Journal.RejectionReason is null) kept += Record(1, kept) ? 1 : 0;
        Print($"kept {kept}");
        while (Record(1, kept)) kept++;
        Print($"full {kept}");
        FileLimit.Lift();
        while (_recording.Journal.DiskError is not null)
            await Task.Delay(TimeSpan.FromMilliseconds(5), TimeProvider.System);
        Print($"written {_recording.Journal.Written} {_recording.Journal.RejectionReason ?? "taking"}");
        Record(2, kept);
        Print("done");
        await Task.Delay(Timeout.InfiniteTimeSpan, TimeProvider.System);
    }

    public void Dispose() => _recording.Dispose();

    private bool Record(int thread, int count)
    {
        var id = new Guid(RandomNumberGenerator.GetBytes(16));
        var isRecorded = _recording.Journal.Record(new UsageRecord
        {
            Id = id,
            Tenant = string.Create(CultureInfo.InvariantCulture, $"tenant-{thread}"),
            At = TimeProvider.System.GetUtcNow(),
            Lane = Lane.Interactive,
            Class = UsageClass.Standard,
            Source = ImageFormat.Jpeg,
            Result = ImageFormat.Webp,
            BytesIn = count,
            BytesOut = count / 2,
            Pixels = 120_000,
            Results = 1,
            Status = 200,
            Duration = TimeSpan.FromMilliseconds(20),
            IsBillable = true,
        });
        if (isRecorded) Print($"+ {id:N}");
        return isRecorded;
    }

    private static void Print(string line) => Console.Out.WriteLine(line);
}
