namespace Millrace.Metering.Journal;

/// <summary>
/// The background thread for journal operations that can block on the disk: flushing, creating files, and writing
/// buffered records.
/// </summary>
internal sealed class JournalThread : IDisposable
{
    /// <summary>How long shutdown waits for the final iteration.</summary>
    private static readonly TimeSpan StopTimeout = TimeSpan.FromSeconds(5);

    private readonly UsageJournal _journal;
    private readonly ITimer _timer;
    private readonly Thread _thread;
    private volatile bool _isStopping;

    /// <summary>Starts the thread.</summary>
    public JournalThread(UsageJournal journal, TimeSpan interval, TimeProvider time)
    {
        _journal = journal;
        _timer = time.CreateTimer(_ => journal.WakeEvent.Set(), null, interval, interval);
        _thread = new Thread(Run) { IsBackground = true, Name = "usage journal" };
        _thread.Start();
    }

    /// <summary>
    /// Runs one iteration. Failed disk operations are reported and then retried in the next iteration.
    /// </summary>
    public static void RunOnce(UsageJournal journal)
    {
        var isWell = Try(journal, "make room", journal.PrepareNextFile);
        isWell &= Try(journal, "flush", journal.Flush);
        if (isWell) journal.ClearFailure();
        journal.DrainBuffer();
    }

    /// <summary>Stops the thread after a final iteration.</summary>
    /// <returns>False if the thread did not stop within 5 seconds, which indicates a hung disk.</returns>
    public bool Stop()
    {
        if (!_isStopping)
        {
            _isStopping = true;
            _timer.Dispose();
            _journal.WakeEvent.Set();
        }
        return _thread.Join(StopTimeout);
    }

    public void Dispose() => Stop();

    private static bool Try(UsageJournal journal, string what, Action act)
    {
        try
        {
            act();
            return true;
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            journal.RecordFailure(what, exception);
            return false;
        }
    }

    private void Run()
    {
        while (!_isStopping)
        {
            _journal.WakeEvent.WaitOne();
            RunOnce(_journal);
        }
    }
}
