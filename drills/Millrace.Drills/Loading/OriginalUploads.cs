using System.Security.Cryptography;
using System.Text.Json;
using Millrace.Drills.History;
using Millrace.Harness.Load;

namespace Millrace.Drills.Loading;

/// <summary>Uploads originals that request an event and a prepared size, and retries as the clients do.</summary>
/// <param name="receiver">Name of the webhook endpoint to notify.</param>
internal sealed class OriginalUploads(ApiClient client, HistoryRecorder history, string receiver, TimeProvider time)
{
    private const int AttemptsMax = 60;
    private const string SourcePrefix = "original:///";
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);

    /// <summary>Returns the history entry for the event of an upload.</summary>
    public static HistoryEntry ToEntry(ReceivedWebhook message)
    {
        var data = JsonElement.Parse(message.Upload);
        var hasFailed = data.GetProperty("prepared")[0].TryGetProperty("problem", out var problem);
        return new()
        {
            Process = "ear",
            F = Operation.Stored,
            Type = EntryType.Ok,
            Tenant = message.Receiver,
            Key = data.GetProperty("path").GetString()!,
            JobId = message.Message,
            Sha256 = data.GetProperty("sha256").GetString()!,
            Error = hasFailed ? problem.ToString() : "",
        };
    }

    /// <summary>Returns the path of the original that a listed job converts, or null for any other job.</summary>
    public static string? FindPreparedPath(JsonElement job) =>
        job.TryGetProperty("sourceName", out var name) ? name.GetString()![SourcePrefix.Length..] : null;

    /// <summary>Uploads one original. The number is its name and its idempotency key.</summary>
    public async Task UploadAsync(int number, Caller caller, TestImage subject)
    {
        var entry = new HistoryEntry
        {
            Process = $"uploads-{caller.Tenant}",
            F = Operation.Store,
            Tenant = caller.Tenant,
            Key = $"uploads/{number}.jpg",
            Sha256 = Convert.ToHexStringLower(SHA256.HashData(subject.Bytes)),
        };
        var target = $"/v1/originals/{entry.Key}?webhook={receiver}&prepare=w:200/f:webp";
        for (var attempt = 0; attempt < AttemptsMax; attempt++)
        {
            history.Append(entry);
            var reply = await client.SendAsync(
                HttpMethod.Put, target, caller.Key, subject.Bytes, entry.Key, CancellationToken.None);
            history.Append(reply.ToEntry(entry));
            if (reply.Status is >= 200 and < 429) return;
            await Task.Delay(Pause, time, CancellationToken.None);
        }
    }

    /// <summary>Waits until every acknowledged upload has an event, or until the time limit.</summary>
    public async Task WaitForEventsAsync(TimeSpan limit, CancellationToken cancellationToken)
    {
        var start = time.GetTimestamp();
        while (GetPaths(Operation.Store).Except(GetPaths(Operation.Stored)).Any() && time.GetElapsedTime(start) < limit)
            await Task.Delay(Pause, time, cancellationToken);
    }

    private IEnumerable<string> GetPaths(string operation) =>
        history.Entries.Where(entry => entry.F == operation && entry.Type is EntryType.Ok).Select(entry => entry.Key);
}
