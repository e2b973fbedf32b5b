using System.Collections.Concurrent;
using Millrace.Drills.History;
using Millrace.Harness.Load;

namespace Millrace.Drills.Loading;

/// <summary>Records received webhooks in the history until it is disposed.</summary>
internal sealed class WebhookRecorder : IDisposable
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(500);
    private readonly RecordingReceiver _receiver;
    private readonly HistoryRecorder _history;
    private readonly TimeProvider _time;
    private readonly ConcurrentDictionary<string, bool> _jobs = new();

    public WebhookRecorder(RecordingReceiver listener, HistoryRecorder history, TimeProvider time)
    {
        (_receiver, _history, _time) = (listener, history, time);
        listener.MessageHeard += OnMessage;
    }

    /// <summary>
    /// Waits until a webhook has arrived for each job, or until the time limit. The checkers report missing webhooks.
    /// </summary>
    public async Task WaitForAsync(IEnumerable<string> jobs, TimeSpan limit, CancellationToken cancellationToken)
    {
        var (wanted, start) = (jobs.ToList(), _time.GetTimestamp());
        while (!wanted.TrueForAll(_jobs.ContainsKey) && _time.GetElapsedTime(start) < limit)
            await Task.Delay(PollInterval, _time, cancellationToken);
    }

    /// <inheritdoc/>
    public void Dispose() => _receiver.MessageHeard -= OnMessage;

    private void OnMessage(ReceivedWebhook message)
    {
        if (message.Upload.Length > 0)
        {
            _history.Append(OriginalUploads.ToEntry(message));
            return;
        }
        var isVerified = message.Job.Length > 0;
        _history.Append(new HistoryEntry
        {
            Process = "ear",
            F = Operation.Webhook,
            Type = isVerified ? EntryType.Ok : EntryType.Fail,
            Key = message.Message,
            JobId = message.Job,
            Tenant = message.Receiver,
        });
        if (isVerified) _jobs[message.Job] = true;
    }
}
