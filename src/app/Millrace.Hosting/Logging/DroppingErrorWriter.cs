using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using System.Runtime.InteropServices;
using System.Text;

namespace Millrace.Hosting.Logging;

/// <summary>
/// Writes a server's stderr on a thread of its own, and drops messages while nobody reads them. The console logger's
/// own option for this has no metric, and reports the loss in a line that is not JSON.
/// </summary>
internal sealed partial class DroppingErrorWriter : TextWriter
{
    private const int PendingCharactersMax = 1 << 20;
    private const int StandardError = 2;
    private const int Interrupted = 4;
    private const int WouldBlock = 11;

    private static readonly TimeSpan ExitWait = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan PauseTime = TimeSpan.FromMilliseconds(10);
    private static readonly Meter Meter = new("Millrace.Hosting");
    private static readonly BlockingCollection<string> Messages = [];
    private static readonly Lazy<DroppingErrorWriter> Instance = new(() => new());

    private int _pending;
    private long _dropped;

    private DroppingErrorWriter()
    {
        Meter.CreateObservableCounter(
            "millrace.log.dropped", () => Interlocked.Read(ref _dropped), "{message}",
            "Log messages that were dropped because stderr was not being read or could not be written.");
        AppDomain.CurrentDomain.ProcessExit += (_, _) => WaitUntilWritten();
        AppDomain.CurrentDomain.UnhandledException += (_, _) => WaitUntilWritten();
        new Thread(WriteMessages) { IsBackground = true, Name = "stderr" }.Start();
    }

    public override Encoding Encoding => Encoding.UTF8;

    /// <summary>Replaces <see cref="Console.Error"/>. Loggers that already exist keep the previous writer.</summary>
    public static void Install()
    {
        if (OperatingSystem.IsLinux()) Console.SetError(Instance.Value);
    }

    public override void Write(char value) => Write(value.ToString());

    public override void WriteLine(string? value) => Write(value + NewLine);

    public override void Write(string? value)
    {
        if (value is null) return;
        if (Volatile.Read(ref _pending) >= PendingCharactersMax)
        {
            Interlocked.Increment(ref _dropped);
            return;
        }
        Interlocked.Add(ref _pending, value.Length);
        Messages.Add(value);
    }

    private void WaitUntilWritten() => SpinWait.SpinUntil(() => Volatile.Read(ref _pending) == 0, ExitWait);

    private void WriteMessages()
    {
        foreach (var message in Messages.GetConsumingEnumerable())
        {
            if (!TryWrite(Encoding.GetBytes(message))) Interlocked.Increment(ref _dropped);
            // While this thread pauses, new messages collect without waking it one by one.
            if (Interlocked.Add(ref _pending, -message.Length) == 0) Pause();
        }
    }

    // The console's stream is not used, because it holds the lock of stdout while it is blocked.
    private static bool TryWrite(ReadOnlySpan<byte> bytes)
    {
        while (!bytes.IsEmpty)
        {
            var count = (int)WriteFile(StandardError, bytes, bytes.Length);
            if (count >= 0) bytes = bytes[count..];
            else if (Marshal.GetLastPInvokeError() is Interrupted or WouldBlock) Pause();
            else return false;
        }
        return true;
    }

#pragma warning disable RS0030 // This thread has no other work, and a full non-blocking pipe sends no signal.
    private static void Pause() => Thread.Sleep(PauseTime);
#pragma warning restore RS0030

    [LibraryImport("libc", EntryPoint = "write", SetLastError = true)]
    private static partial nint WriteFile(int file, ReadOnlySpan<byte> bytes, nint count);
}
