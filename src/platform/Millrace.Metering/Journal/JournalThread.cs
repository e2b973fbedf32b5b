namespace Millrace.Metering.Journal;

/// <summary>
/// The background thread for journal operations that can block on the disk: flushing, creating files, and writing
/// buffered records.
/// </summary>
internal sealed class JournalThread : IDisposable
{
    /// <summary>How long shutdown waits for the final iteration.</summary>
    private static readonly TimeSpan LastRound = TimeSpan.FromSeconds(5);

    private readonly UsageJournal _journal;
    private readonly ITimer _timer;
    private readonly Thread _thread;
    private volatile bool _ends;

    /// <summary>Starts the thread.</summary>
    public JournalThread(UsageJournal journal, TimeSpan interval, TimeProvider time)
    {
        _journal = journal;
        _timer = time.CreateTimer(_ => journal.Full.Set(), null, interval, interval);
        _thread = new Thread(Run) { IsBackground = true, Name = "usage journal" };
        _thread.Start();
    }

    /// <summary>
    /// Runs one iteration. Failed disk operations are reported and then retried in the next iteration.
    /// </summary>
    public static void Turn(UsageJournal journal)
    {
        var isWell = Try(journal, "make room", journal.Prepare);
        isWell &= Try(journal, "flush", journal.Flush);
        if (isWell) journal.Succeed();
        journal.Unload();
    }

    /// <summary>Stops the thread after a final iteration.</summary>
    /// <returns>False if the thread did not stop within 5 seconds, which indicates a hung disk.</returns>
    public bool End()
    {
        if (!_ends)
        {
            _ends = true;
            _timer.Dispose();
            _journal.Full.Set();
        }
        return _thread.Join(LastRound);
    }

    public void Dispose() => End();

    private static bool Try(UsageJournal journal, string what, Action act)
    {
        try
        {
            act();
            return true;
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            journal.Fail(what, exception);
            return false;
        }
    }

    private void Run()
    {
        while (!_ends)
        {
            _journal.Full.WaitOne();
            Turn(_journal);
        }
    }
}
