using System.Collections.Concurrent;
using Millrace.Drills.History;
using Millrace.Region.Load;

namespace Millrace.Drills.Loading;

/// <summary>Records received webhooks in the history until it is disposed.</summary>
internal sealed class Hearing : IDisposable
{
    private static readonly TimeSpan Look = TimeSpan.FromMilliseconds(500);
    private readonly RecordingReceiver _ear;
    private readonly HistoryRecorder _book;
    private readonly TimeProvider _time;
    private readonly ConcurrentDictionary<string, bool> _jobs = new();

    public Hearing(RecordingReceiver listener, HistoryRecorder history, TimeProvider time)
    {
        (_ear, _book, _time) = (listener, history, time);
        listener.MessageHeard += Hear;
    }

    /// <summary>
    /// Waits until a webhook has arrived for each job, or until the time limit. The checkers report missing webhooks.
    /// </summary>
    public async Task UntilAsync(IEnumerable<string> jobs, TimeSpan limit, CancellationToken cancellationToken)
    {
        var (wanted, start) = (jobs.ToList(), _time.GetTimestamp());
        while (!wanted.TrueForAll(_jobs.ContainsKey) && _time.GetElapsedTime(start) < limit)
            await Task.Delay(Look, _time, cancellationToken);
    }

    /// <inheritdoc/>
    public void Dispose() => _ear.MessageHeard -= Hear;

    private void Hear(HeardMessage message)
    {
        var isVerified = message.Job.Length > 0;
        _book.Append(new HistoryEntry
        {
            Process = "ear",
            F = Operation.Hear,
            Type = isVerified ? EntryType.Ok : EntryType.Fail,
            Key = message.Message,
            JobId = message.Job,
            Tenant = message.Receiver,
        });
        if (isVerified) _jobs[message.Job] = true;
    }
}
