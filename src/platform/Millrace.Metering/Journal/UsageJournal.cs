using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;
using Millrace.Core.Tickets;
using Millrace.Core.Usage;

namespace Millrace.Metering.Journal;

/// <summary>
/// The usage journal of the current epoch. Records are copied into a memory-mapped file under a short lock. A separate
/// thread (<see cref="JournalThread"/>) flushes and creates the files. While the disk is full or hung, records are
/// buffered in process memory.
/// </summary>
public sealed partial class UsageJournal : IUsageRecorder, IDisposable
{
    /// <summary>
    /// How long a caller waits for the next journal file if the current file fills up before the next one is ready.
    /// </summary>
    private static readonly TimeSpan NextFileTimeout = TimeSpan.FromSeconds(1);

    /// <summary>
    /// How long a caller waits for the write lock. A copy normally takes a microsecond, but a page fault can block the
    /// lock holder on a hung disk.
    /// </summary>
    private static readonly TimeSpan GateTimeout = TimeSpan.FromSeconds(1);

    private readonly Lock _gate = new();
    private readonly ManualResetEventSlim _prepared = new();
    private readonly Lock _flushing = new();
    private readonly BufferedRecords _buffer;
    private readonly MeteringOptions _options;
    private readonly TimeProvider _time;
    private readonly ILogger<UsageJournal> _logger;
    private readonly MeteringMetrics _metrics;
    private readonly ConcurrentQueue<JournalFile> _full = [];
    private readonly TaskCompletionSource _registered = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private JournalFile _file;
    private JournalFile? _next;
    private long _written;
    private long _flushed;
    private long _minTimestamp;
    private long _bytesInOtherFiles;
    private long _unflushedSince;
    private string? _failing;
    private volatile string? _diskError;
    private volatile bool _closed;

    internal UsageJournal(
        EpochDirectory epoch, MeteringOptions options, TimeProvider time, MeteringMetrics metrics,
        ILogger<UsageJournal> logger)
    {
        (Epoch, _options, _time, _metrics, _logger) = (epoch, options, time, metrics, logger);
        _buffer = new BufferedRecords(options.HeldMax);
        _minTimestamp = epoch.Name.BeganAt.ToUnixTimeMilliseconds();
        _file = JournalFile.Create(epoch.Path, 1, options.FileBytes);
        _file.WriteHeader(epoch.Name.Epoch, 1);
        PrepareNextFile();
    }

    public string? RejectionReason
    {
        get
        {
            if (_closed) return "Usage recording has stopped because the process is shutting down.";
            if (!_registered.Task.IsCompleted)
                return "Waiting to register with the usage ledger or object store before usage can be recorded.";
            if (_buffer.Count * 2 > _options.HeldMax) return $"Usage cannot be recorded: {_diskError}";
            if (IsFlushOverdue())
            {
                return "The usage journal has not been flushed to disk in time. Check the disk that contains the "
                    + "directory specified by Metering:Folder.";
            }
            return Bytes > _options.JournalBytesMax
                ? "The usage journal is full (Metering:JournalBytesMax). Check that the object store is reachable."
                : null;
        }
    }

    /// <summary>A description of the current disk failure, or null if the disk is healthy.</summary>
    public string? DiskError => _diskError;

    /// <summary>Number of records written in the current epoch.</summary>
    public long Written => Volatile.Read(ref _written);

    /// <summary>Number of records flushed to disk.</summary>
    public long Flushed => Volatile.Read(ref _flushed);

    /// <summary>Number of records buffered in memory because the disk is failing.</summary>
    public int BufferedCount => _buffer.Count;

    public long Bytes => Volatile.Read(ref _bytesInOtherFiles) + _file.Bytes;

    /// <summary>
    /// Completes when the usage ledger or object store has registered this epoch (process run). From then on, missing
    /// records can be detected.
    /// </summary>
    internal Task Registered => _registered.Task;

    internal EpochDirectory Epoch { get; }

    internal bool IsClosed => _closed;

    /// <summary>Signaled to wake the journal thread.</summary>
    internal AutoResetEvent WakeEvent { get; } = new(false);

    public bool Record(UsageRecord record)
    {
        while (!_closed)
        {
            if (_diskError is null && TryWrite(record)) return true;
            switch (_buffer.Add(record, () => _diskError is not null))
            {
                case BufferOutcome.Held: return true;
                case BufferOutcome.Full: return false;
                case BufferOutcome.Over: break;
            }
        }
        return false;
    }

    /// <summary>
    /// Atomically returns the number of records written and a lower bound for the timestamps of all later records. The
    /// records may not have been flushed yet.
    /// </summary>
    internal (long Written, DateTimeOffset Reaches) GetProgress()
    {
        lock (_gate)
        {
            // Buffered records keep their timestamps, so do not advance the lower bound while any are pending.
            if (_buffer.Count == 0) _minTimestamp = Math.Max(_minTimestamp, _time.GetUtcNow().ToUnixTimeMilliseconds());
            return (_written, DateTimeOffset.FromUnixTimeMilliseconds(_minTimestamp));
        }
    }

    /// <summary>
    /// Writes buffered records to the journal, and clears the failure state when the buffer is empty.
    /// </summary>
    internal void DrainBuffer()
    {
        if (_diskError is null && _buffer.Count == 0) return;
        while (true)
        {
            lock (_gate)
            {
                if (_buffer.Peek() is not { } record) break;
                if (!TryEnsureSpace()) break;
                Append(record);
                _buffer.Remove();
            }
        }
        if (_buffer.RunIfEmpty(() => _diskError = null)) LogMended(Written);
        else if (Volatile.Read(ref _failing) is null) WakeEvent.Set();
    }

    /// <summary>Creates the next journal file in advance, so that it is ready when the current file is full.</summary>
    /// <exception cref="IOException">The file could not be created.</exception>
    internal void PrepareNextFile()
    {
        lock (_flushing)
        {
            if (_closed || Volatile.Read(ref _next) is not null) return;
            Volatile.Write(ref _next, JournalFile.Create(Epoch.Path, _file.Number + 1, _options.FileBytes));
            _prepared.Set();
        }
    }

    /// <summary>Flushes all records that were written before this call.</summary>
    /// <exception cref="IOException">The flush failed.</exception>
    internal void Flush()
    {
        lock (_flushing)
        {
            var (written, file, through) = AdvanceToNextPage();
            if (written == _flushed) return;
            while (_full.TryPeek(out var full))
            {
                full.Finish();
                _full.TryDequeue(out _);
                RecomputeSize();
            }
            file.Flush(through);
            Volatile.Write(ref _flushed, written);
            lock (_gate) _unflushedSince = _written == written ? 0 : _time.GetTimestamp();
        }
    }

    private (long Written, JournalFile File, int Through) AdvanceToNextPage()
    {
        lock (_gate)
        {
            if (_written != _flushed) _file.AdvanceToNextPage();
            return (_written, _file, _file.Bytes);
        }
    }

    /// <summary>Marks the epoch as registered in a store.</summary>
    internal void MarkRegistered() => _registered.TrySetResult();

    /// <summary>Records a disk failure. Only the first failure is logged until the disk recovers.</summary>
    internal void RecordFailure(string what, Exception? exception)
    {
        _metrics.RecordFailure(what);
        if (Interlocked.Exchange(ref _failing, what) is null) LogFailing(what, exception);
        _prepared.Set();
    }

    /// <summary>Clears the failure state after a successful iteration of the journal thread.</summary>
    internal void ClearFailure() => Volatile.Write(ref _failing, null);

    /// <summary>Recomputes the total size of the journal files, including those of earlier epochs.</summary>
    internal void RecomputeSize()
    {
        var before = EpochDirectory.ListAll(Path.GetDirectoryName(Epoch.Path)!).Sum(epoch =>
            epoch.GetBytesBefore(epoch.Name.Epoch == Epoch.Name.Epoch ? _file.Number : int.MaxValue));
        Volatile.Write(ref _bytesInOtherFiles, before);
    }

    /// <summary>
    /// Stops accepting records. Every record that was written is in the file when this method returns.
    /// </summary>
    internal void Close()
    {
        // Do not wait indefinitely for a hung write. That record has not been acknowledged to its caller.
        var isMine = _gate.TryEnter(GateTimeout);
        _closed = true;
        if (isMine) _gate.Exit();
    }

    public void Dispose()
    {
        Close();
        foreach (var full in _full) full.Dispose();
        _next?.Dispose();
        _file.Dispose();
        _prepared.Dispose();
        WakeEvent.Dispose();
    }

    private bool TryWrite(UsageRecord record)
    {
        if (!_gate.TryEnter(GateTimeout))
        {
            StartBuffering("take a record", "the disk is not responding.");
            return false;
        }
        try
        {
            if (_diskError is not null || _closed) return false;
            if (TryEnsureSpace())
            {
                Append(record);
                return true;
            }
        }
        finally
        {
            _gate.Exit();
        }
        if (WaitForNextFile()) return TryWrite(record);
        StartBuffering("make room", "the next journal file could not be created.");
        return false;
    }

    // Wait for the journal thread, so that records are buffered in memory only if the disk is failing, and not merely
    // because the thread was delayed.
    private bool WaitForNextFile()
    {
        if (Volatile.Read(ref _failing) is not null) return false;
        WakeEvent.Set();
        return _prepared.Wait(NextFileTimeout) && Volatile.Read(ref _failing) is null;
    }

    // Requires _gate. Switches to the preallocated next file if the current file is full.
    private bool TryEnsureSpace()
    {
        if (_file.RemainingBytes >= JournalFrame.BytesMax) return true;
        if (Volatile.Read(ref _next) is not { } next) return false;
        next.WriteHeader(Epoch.Name.Epoch, _written + 1);
        _full.Enqueue(_file);
        (_file, _next) = (next, null);
        _prepared.Reset();
        WakeEvent.Set();
        return true;
    }

    // Requires _gate. Durable jobs keep the timestamp of their outcome, so that all recorders write the same record.
    private void Append(UsageRecord record)
    {
        // Set the timestamp before the copy, because the copy may hang.
        if (_unflushedSince == 0) Volatile.Write(ref _unflushedSince, _time.GetTimestamp());
        var at = record.At.ToUnixTimeMilliseconds();
        if (record.Lane != Lane.Bulk) at = Math.Max(at, _minTimestamp);
        Span<byte> frame = stackalloc byte[JournalFrame.BytesMax];
        var length = JournalFrame.Write(frame, Epoch.Name.Epoch, _written + 1, record, at);
        _file.Append(frame[..length]);
        Volatile.Write(ref _written, _written + 1);
        if (record.Lane != Lane.Bulk) _minTimestamp = at;
    }

    private void StartBuffering(string what, string trouble)
    {
        if (Volatile.Read(ref _failing) is null) RecordFailure(what, null);
        _diskError = trouble;
        WakeEvent.Set();
    }

    private bool IsFlushOverdue()
    {
        var since = Volatile.Read(ref _unflushedSince);
        return since != 0 && _time.GetElapsedTime(since) > _options.FlushAgeMax;
    }

    [LoggerMessage(8000, LogLevel.Critical,
        "The usage journal failed to {What}. Records are buffered in memory if necessary, and new work will be "
        + "rejected if the disk does not recover")]
    private partial void LogFailing(string what, Exception? exception);

    [LoggerMessage(8001, LogLevel.Warning, "The usage journal has recovered; {Written} records written since startup")]
    private partial void LogMended(long written);
}
