using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using System.Text;
using Millrace.Core.Buffers;
using Millrace.Imaging.Conversions;
using Millrace.Imaging.KernelProtocol;

namespace Millrace.Worker.Kernels;

/// <summary>
/// The worker's handle to one kernel process. It supports one caller at a time. A socket read is always pending, so a
/// crash is detected immediately, whether the kernel is idle or busy.
/// </summary>
internal sealed class KernelProcess : IAsyncDisposable
{
    private const int NotKilled = -1;
    private static readonly TimeSpan ReapInterval = TimeSpan.FromMilliseconds(2);
    private static readonly TimeSpan DyingTimeout = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan ReapTimeout = TimeSpan.FromSeconds(5);

    private readonly ChildProcess _child;
    private readonly TimeProvider _time;
    private readonly StderrTail _stderr = new();
    private readonly ResidentMemory _memory;
    private readonly ProcFile _status;
    private readonly MemoryCgroup _group;
    private readonly ProcessorTime _processor;
    private readonly byte[] _sent = new byte[KernelFrames.RequestHeaderBytes + KernelFrames.TextBytesMax];
    private readonly byte[] _received = new byte[KernelFrames.ReplyHeaderBytes];
    private readonly Task _drained;
    private readonly long _imageBytesMax;
    private Task<bool> _nextHeader;
    private readonly Lazy<Task<KernelTermination>> _death;
    private volatile bool _closed;
    private volatile bool _hasImage;
    private volatile bool _hasUnreadInput;
    private int _killedFor = NotKilled;
    private ulong _sequence;
    private ActiveConversion? _work;
    private long _killsBefore;

    // The libraries would take a quarter of the limit in a small container. They are measured before the first image,
    // so a kernel cannot hide memory among them.
    private long _libraryBytes;

    private KernelProcess(ChildProcess child, long imageBytesMax, MemoryCgroup group, TimeProvider time)
    {
        _child = child;
        _time = time;
        _imageBytesMax = imageBytesMax;
        _memory = new ResidentMemory(child.ProcessId);
        _status = new ProcFile(string.Create(CultureInfo.InvariantCulture, $"/proc/{child.ProcessId}/status"));
        (_group, _killsBefore) = (group, group.Kills);
        _processor = new ProcessorTime(child.ProcessId);
        _death = new Lazy<Task<KernelTermination>>(TerminateAsync);
        _drained = _stderr.DrainAsync(child.Errors);
        _nextHeader = FillAsync(_received);
    }

    public int ProcessId => _child.ProcessId;

    /// <summary>The hello message that the kernel sent when it became ready.</summary>
    public KernelHello Hello { get; private set; } = new("unknown", []);

    /// <summary>The sandbox features that are missing, according to the kernel and the operating system.</summary>
    public IReadOnlyList<string> MissingSandboxFeatures =>
        [.. Hello.Missing.Union(SandboxVerifier.GetMissingFeatures(ProcessId, _status))];

    /// <inheritdoc cref="KernelRequestHeader.IdleProcessors"/>
    public int IdleProcessors { get; set; }

    /// <summary>The number of images sent to this kernel.</summary>
    public long Conversions => (long)_sequence;

    /// <summary>Whether the kernel has closed its socket, which means that it has exited or is exiting.</summary>
    public bool IsClosed => _closed;

    /// <summary>Whether the kernel closed its socket while it had no image.</summary>
    public bool HasExitedIdle => _closed && !_hasImage;

    /// <summary>Whether the kernel is converting an image.</summary>
    public bool IsBusy => Volatile.Read(ref _work) is not null;

    /// <summary>The kernel's current resident memory in bytes, or 0 if the process has exited.</summary>
    public long ResidentBytes => _memory.Read();

    /// <summary>The kernel's resident memory when it became ready, in bytes.</summary>
    public long InitialBytes { get; private set; }

    /// <summary>
    /// Kills the kernel if the current conversion has exceeded its limits. Does nothing while the kernel is idle. Only
    /// one thread may call this method.
    /// </summary>
    /// <param name="usual">The limits for normal images.</param>
    /// <param name="large">The limits for images for which <see cref="RequestSize.IsLarge"/> is true.</param>
    public void EnforceLimits(KernelLimits usual, KernelLimits large)
    {
        if (Volatile.Read(ref _work) is not { } work) return;
        var elapsed = _time.GetElapsedTime(work.Since);
        if (elapsed < work.NextCheck) return;
        work.Time.Sample(elapsed, _processor.Read());
        var bytes = ResidentBytes - _libraryBytes;
        work.NextCheck = elapsed + usual.GetCheckDelay(bytes);
        if (Exceeded(usual) is null) return;
        if (Exceeded(work.IsLarge.Value ? large : usual) is not { } cause) return;

        // The sampled conversion may have finished in the meantime, and the kernel may be working on the next image.
        if (Volatile.Read(ref _work) == work) Kill(cause);

        KernelTerminationCause? Exceeded(KernelLimits allowed) =>
            work.Time.CheckLimits(allowed) ?? (bytes > allowed.MemoryBytes ? KernelTerminationCause.Memory : null);
    }

    /// <summary>Starts a kernel and waits until it is warmed up and sandboxed.</summary>
    /// <exception cref="KernelStartException">
    /// The kernel failed to start. The process has been killed and reaped.
    /// </exception>
    public static async Task<KernelProcess> StartAsync(
        KernelProgram program, KernelSettings settings, IReadOnlyList<string> environment, long imageBytesMax,
        TimeSpan timeout, MemoryCgroup group, TimeProvider time, CancellationToken cancellationToken)
    {
        ChildProcess child;
        try
        {
            child = ChildProcess.Start(program.Path, [.. program.Arguments, .. settings.ToArguments()], environment);
        }
        catch (System.ComponentModel.Win32Exception exception)
        {
            throw new KernelStartException(exception.Message, exception);
        }
        var kernel = new KernelProcess(child, imageBytesMax, group, time);
        try
        {
            kernel.Hello = await kernel.ReceiveHelloAsync(timeout, cancellationToken);
            kernel.InitialBytes = kernel.ResidentBytes;
            kernel._libraryBytes = kernel._memory.ReadMapped();
            return kernel;
        }
        catch
        {
            await kernel.EndAsync();
            throw;
        }
    }

    /// <summary>
    /// Sends an image to the kernel and waits for the outcome or for the kernel to terminate. The only way to cancel
    /// the conversion is to kill the kernel.
    /// </summary>
    public async Task<KernelCallResult> ConvertAsync(ConversionRequest request)
    {
        _sequence++;
        _hasImage = true;
        _killsBefore = _group.Kills;
        var isLarge = new Lazy<bool>(() => RequestSize.IsLarge(request));
        var work = BeginConversion(isLarge);
        var held = false;
        var cpuBefore = work.Time.TotalCpuTime;
        var made = new List<ConversionOutcome>();
        try
        {
            await SendAsync(request);
            held = true;
            while (await ReceiveAsync() is { } outcome)
            {
                made.Add(outcome with { Timing = new(TimeSpan.Zero, _time.GetElapsedTime(work.Since), 1) });
                _hasImage = made.Count <= request.Further.Count;
                if (!_hasImage) return Answer(null);

                // Each transform gets the full time limit.
                work = BeginConversion(isLarge);
            }
        }
        catch (SocketException)
        {
            // The kernel has exited or is exiting, even if the pending read has not detected that yet.
            _closed = true;
        }
        catch (ObjectDisposedException)
        {
            // The kernel was terminated concurrently.
        }
        finally
        {
            Volatile.Write(ref _work, null);
        }
        return Answer(await EndAsync());

        KernelCallResult Answer(KernelTermination? death) => new(made.FirstOrDefault(), death, held && !_hasUnreadInput)
        {
            Further = [.. made.Skip(1)],
            // A kernel that has exited has no clock, so its last sample is used.
            CpuTime = new[] { _processor.Read(), work.Time.TotalCpuTime, cpuBefore }.Max() - cpuBefore,
        };
    }

    /// <summary>Kills the kernel. If this method is called more than once, the first cause is reported.</summary>
    public void Kill(KernelTerminationCause cause)
    {
        Interlocked.CompareExchange(ref _killedFor, (int)cause, NotKilled);
        _child.Kill();
    }

    /// <summary>
    /// Kills the kernel if it is still running, reaps it, and returns how it ended. Safe to call more than once.
    /// </summary>
    public Task<KernelTermination> EndAsync() => _death.Value;

    public async ValueTask DisposeAsync() => await EndAsync();

    // The timeout applies to each step of the startup, so a timeout during a codec's step means that the codec hangs.
    private async Task<KernelHello> ReceiveHelloAsync(TimeSpan timeout, CancellationToken cancellationToken)
    {
        OptionalCodec? loading = null;
        try
        {
            while (await _nextHeader.WaitAsync(timeout, _time, cancellationToken)
                && KernelReplyHeader.Read(_received, _imageBytesMax) is { Sequence: 0 } header)
            {
                var bytes = new byte[header.TextBytes];
                if (!await FillAsync(bytes)) break;
                _nextHeader = FillAsync(_received);
                var text = Encoding.UTF8.GetString(bytes);
                if (!OptionalCodec.TryParseAnnouncement(text, out loading)) return KernelHello.Parse(text);
            }
        }
        catch (TimeoutException exception)
        {
            throw new KernelStartException($"The kernel was not ready within {timeout.TotalSeconds:0} s.", exception)
            {
                Codec = loading,
            };
        }
        var death = await EndAsync();
        throw new KernelStartException(
            $"The kernel exited during startup ({death.Exit}). Its stderr output was: '{death.Stderr}'.")
        {
            Codec = death.IsExternalKill || death.IsCausedByService ? null : loading,
        };
    }

    private async Task SendAsync(ConversionRequest request)
    {
        var text = Encoding.UTF8.GetBytes(
            KernelArguments.Write(request), _sent.AsSpan(KernelFrames.RequestHeaderBytes));
        new KernelRequestHeader(_sequence, text, request.Source.Length, request.Watermark.Length, request.Operation)
        {
            IdleProcessors = IdleProcessors,
        }.Write(_sent);
        var head = new ArraySegment<byte>(_sent, 0, KernelFrames.RequestHeaderBytes + text);
        // With one write, the kernel does not wake up for the header and then wait again for the image.
        var sent = MemoryMarshal.TryGetArray(request.Source, out var source)
            ? await _child.Frames.SendAsync([head, source])
            : 0;
        await SendAllAsync(head[Math.Min(sent, head.Count)..]);
        await SendAllAsync(request.Source[Math.Max(0, sent - head.Count)..]);
        await SendAllAsync(request.Watermark);
    }

    private async ValueTask SendAllAsync(ReadOnlyMemory<byte> bytes)
    {
        while (bytes.Length > 0)
        {
            bytes = bytes[await _child.Frames.SendAsync(bytes)..];
        }
    }

    /// <summary>
    /// Receives one outcome. Returns null if the kernel exited or was killed for sending an invalid frame.
    /// </summary>
    private async Task<ConversionOutcome?> ReceiveAsync()
    {
        if (!await _nextHeader) return null;
        if (KernelReplyHeader.Read(_received, _imageBytesMax) is not { } header || header.Sequence != _sequence)
        {
            Kill(KernelTerminationCause.Protocol);
            return null;
        }
        var outcome = header.Failure == 0 ? await ReceiveImageAsync(header) : await ReceiveFailureAsync(header);
        if (outcome is not null) _nextHeader = FillAsync(_received);
        return outcome;
    }

    [SuppressMessage("Reliability", "CA2000", Justification = "The receiver of the outcome disposes the image.")]
    private async Task<ConversionOutcome?> ReceiveImageAsync(KernelReplyHeader header)
    {
        var buffer = ImageBuffers.Rent(header.ImageBytes);
        if (await FillAsync(buffer.AsMemory(0, header.ImageBytes)))
        {
            return ConversionOutcome.From(
                new ConvertedImage(
                    buffer.AsMemory(0, header.ImageBytes), header.Format, header.Width, header.Height, header.Frames,
                    header.Source!, () => ImageBuffers.Return(buffer))
                { IsDamaged = header.IsDamaged, Warnings = header.Warnings, Route = header.Route },
                default);
        }
        ImageBuffers.Return(buffer);
        return null;
    }

    private async Task<ConversionOutcome?> ReceiveFailureAsync(KernelReplyHeader header)
    {
        var text = new byte[header.TextBytes];
        if (!await FillAsync(text)) return null;
        if (Enum.IsDefined((ConversionFailure)header.Failure))
            return ConversionOutcome.From((ConversionFailure)header.Failure, Encoding.UTF8.GetString(text));
        Kill(KernelTerminationCause.Protocol);
        return null;
    }

    /// <summary>Fills the buffer from the socket. Returns false if the kernel closed its end first.</summary>
    private async Task<bool> FillAsync(Memory<byte> target)
    {
        try
        {
            while (target.Length > 0)
            {
                var read = await _child.Frames.ReceiveAsync(target);
                if (read == 0) break;
                target = target[read..];
            }
        }
        catch (Exception closed) when (closed is SocketException or ObjectDisposedException)
        {
            // The kernel exited, or the worker closed the socket during termination. A reset means that the kernel had
            // not read its whole request, for example because it was already dying or stopped.
            _hasUnreadInput = closed is SocketException { SocketErrorCode: SocketError.ConnectionReset };
        }
        _closed |= target.Length > 0;
        return target.Length == 0;
    }

    private ActiveConversion BeginConversion(Lazy<bool> isLarge)
    {
        var work = new ActiveConversion(_time.GetTimestamp(), new ConversionTimeTracker(_processor.Read()), isLarge);
        Volatile.Write(ref _work, work);
        return work;
    }

    private async Task<KernelTermination> TerminateAsync()
    {
        // A kernel that has closed its socket may still be exiting because of a signal. Wait briefly, so that the exit
        // status shows that signal instead of the worker's SIGKILL.
        var exit = _closed ? await ReapAsync(DyingTimeout) : null;
        if (exit is null)
        {
            // A kernel that closed its socket without exiting has malfunctioned, so its termination is not reported as
            // a planned stop.
            if (_closed) _child.Kill();
            else Kill(KernelTerminationCause.Retired);
            exit = await ReapAsync(ReapTimeout);
        }
        _child.Frames.Dispose();
        _memory.Dispose();
        _status.Dispose();
        await _drained.WaitAsync(ReapTimeout, _time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _child.Errors.Dispose();
        var stderr = _stderr.ToString();
        var wasShort = _group.Kills > _killsBefore;
        return new KernelTermination(
            _killedFor == NotKilled
                ? KernelTermination.DetermineCause(exit, stderr, wasShort)
                : (KernelTerminationCause)_killedFor, exit,
            stderr);
    }

    /// <summary>
    /// Waits for the process to exit. Returns null on timeout, for example if the process is blocked in an
    /// uninterruptible system call.
    /// </summary>
    private async Task<ChildExit?> ReapAsync(TimeSpan timeout)
    {
        var start = _time.GetTimestamp();
        while (_child.TryReap() is var exit)
        {
            if (exit is not null || _time.GetElapsedTime(start) >= timeout) return exit;
            await Task.Delay(ReapInterval, _time);
        }
        return null;
    }

    /// <summary>The conversion in progress.</summary>
    private sealed record ActiveConversion(long Since, ConversionTimeTracker Time, Lazy<bool> IsLarge)
    {
        public TimeSpan NextCheck { get; set; }
    }
}
