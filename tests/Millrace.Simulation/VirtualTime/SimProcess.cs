using System.Runtime.CompilerServices;

namespace Millrace.Simulation.VirtualTime;

/// <summary>
/// A simulated process that runs product code on its own <see cref="SynchronizationContext"/> and clock. After a kill,
/// none of its pending continuations or timers run.
/// </summary>
internal sealed class SimProcess
{
    /// <summary>Creates a running process.</summary>
    /// <param name="name">The name shown in the trace.</param>
    /// <param name="skew">The offset of the wall clock from virtual time.</param>
    public SimProcess(Timeline line, string name, TimeSpan skew)
    {
        (Line, Name) = (line, name);
        Context = new SimContext(this);
        Time = new SimClock(this, skew);
    }

    public Timeline Line { get; }

    public string Name { get; }

    public bool IsAlive { get; private set; } = true;

    /// <summary>Pauses the process until this time, like SIGSTOP. Its events then run in their order.</summary>
    public TimeSpan ResumesAt { get; set; }

    public bool IsPaused => Line.Now < ResumesAt;

    public SynchronizationContext Context { get; }

    public SimClock Time { get; }

    /// <summary>Raised after the process is killed, outside the context of any process.</summary>
    public event Action? Died;

    /// <summary>Creates a version 7 UUID that is determined by the seed.</summary>
    public Guid NewId()
    {
        Span<byte> bytes = stackalloc byte[16];
        Line.Chance.NextBytes(bytes);
        var ms = Time.GetUtcNow().ToUnixTimeMilliseconds();
        for (var place = 5; place >= 0; place--, ms >>= 8) bytes[place] = (byte)ms;
        bytes[6] = (byte)((bytes[6] & 0x0F) | 0x70);
        bytes[8] = (byte)((bytes[8] & 0x3F) | 0x80);
        return new Guid(bytes, bigEndian: true);
    }

    /// <summary>Kills the process, like SIGKILL.</summary>
    public void Kill(string why)
    {
        if (!IsAlive) return;
        Log($"KILLED: {why}");
        IsAlive = false;
        Line.After(TimeSpan.Zero, null, () => Died?.Invoke());
    }

    /// <summary>Schedules an action in this process.</summary>
    public void After(TimeSpan delay, Action act) => Line.After(delay, this, act);

    /// <summary>Observes a background task and reports any unexpected exception as a bug.</summary>
    public void Watch(Task task)
    {
        if (!task.IsCompletedSuccessfully) Watched = WatchAsync(task);
    }

    private Task Watched { get; set; } = Task.CompletedTask;

    /// <summary>Whether random crashes may be injected. The process's host must then restart it.</summary>
    public bool MayCrash { get; init; }

    /// <summary>Called with unexpected exceptions.</summary>
    public Action<Exception>? OnUnexpectedException { get; init; }

    /// <summary>Writes a line to the trace. The text is not formatted when tracing is off.</summary>
    public void Log([InterpolatedStringHandlerArgument("")] ref TraceText text)
    {
        if (Line.Trace is { } trace) trace.Write(Line.Now, Name, text.ToString());
    }

    private async Task WatchAsync(Task task)
    {
        try
        {
            await task;
        }
        catch (OperationCanceledException)
        {
            // Cancellation is expected.
        }
        catch (SimCrashException)
        {
            // The process crashed in synchronous code. The exception only unwinds the stack.
        }
        catch (Exception exception) when (OnUnexpectedException is not null)
        {
            OnUnexpectedException(exception);
        }
    }

    private sealed class SimContext(SimProcess process) : SynchronizationContext
    {
        public override void Post(SendOrPostCallback d, object? state) =>
            process.Line.Post(process, () => d(state));

        public override void Send(SendOrPostCallback d, object? state) =>
            throw new NotSupportedException("A simulated process cannot block.");

        public override SynchronizationContext CreateCopy() => this;
    }
}

/// <summary>Unwinds the stack of a simulated process that has crashed.</summary>
internal sealed class SimCrashException() : Exception("The simulated process was killed.");

/// <summary>An interpolated string handler that formats text only when tracing is on.</summary>
[InterpolatedStringHandler]
internal readonly ref struct TraceText
{
    private readonly System.Text.StringBuilder? _text;

    public TraceText(int literalLength, int formattedCount, SimProcess process, out bool isOn)
    {
        isOn = process.Line.Trace is not null;
        _text = isOn ? new(literalLength + (8 * formattedCount)) : null;
    }

    public void AppendLiteral(string text) => _text!.Append(text);

    public void AppendFormatted<T>(T value) =>
        _text!.Append(value is Guid id ? Abbreviate(id) : value?.ToString() ?? "");

    public override string ToString() => _text?.ToString() ?? "";

    // Uses the end of the ID, because the beginning is a timestamp.
    private static string Abbreviate(Guid id) => id.ToString("N")[^6..];
}
