using System.Globalization;
using System.Security.Cryptography;
using Millrace.Drills.History;
using Millrace.Harness.Load;

namespace Millrace.Drills.Loading;

/// <summary>Sends interactive conversions and records the start and end of each in the history.</summary>
internal sealed class Conversions(ApiClient client, HistoryRecorder history, CancellationToken cancellationToken)
{
    private int _processes;

    /// <summary>Converts one image for one caller.</summary>
    /// <param name="operation">
    /// The operation name in the history, which separates normal load from disruptive load.
    /// </param>
    public async Task<Reply> ConvertAsync(Caller caller, TestImage subject, string operation = Operation.Convert)
    {
        var number = Interlocked.Increment(ref _processes).ToString(CultureInfo.InvariantCulture);
        var entry = new HistoryEntry
        {
            Process = $"{operation}-{number}",
            F = operation,
            Key = subject.Name,
            Tenant = caller.Tenant,
            Lane = "interactive",
            Image = subject.Name,
            Units = 1,
            BytesIn = subject.Bytes.Length,
        };
        history.Append(entry);
        var reply = await client.ConvertAsync(caller.Key, subject.Bytes, subject.Query, cancellationToken);
        history.Append(reply.ToEntry(entry) with
        {
            JobId = reply.Job,
            Sha256 = reply.Status == 200 ? Convert.ToHexStringLower(SHA256.HashData(reply.Body)) : "",
            BytesOut = reply.Status == 200 ? reply.Body.Length : 0,
        });
        return reply;
    }
}
