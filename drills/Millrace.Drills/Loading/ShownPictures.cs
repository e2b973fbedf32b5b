using System.Globalization;
using System.Security.Cryptography;
using Millrace.Drills.History;

namespace Millrace.Drills.Loading;

/// <summary>Pictures asked for by URL, each in the history with its begin and its end.</summary>
internal sealed class ShownPictures(ApiClient client, HistoryRecorder book, CancellationToken cancellationToken)
{
    private int _processes;

    /// <summary>Asks for one.</summary>
    /// <param name="caller">Whose URL it is.</param>
    /// <param name="picture">What stands behind <c>/unsafe/</c>.</param>
    /// <param name="operation">Under what it is in the history.</param>
    public async Task ShowAsync(Caller caller, string picture, string operation)
    {
        var number = Interlocked.Increment(ref _processes).ToString(CultureInfo.InvariantCulture);
        var entry = new HistoryEntry
        {
            Process = $"{operation}-{number}",
            F = operation,
            Key = picture,
            Tenant = caller.Tenant,
        };
        book.Append(entry);
        var reply = await client.SendAsync(
            HttpMethod.Get, $"/t/{caller.Tenant}/unsafe/{picture}", caller.Key, null, null, cancellationToken);
        book.Append(entry with
        {
            Type = reply.Type,
            Status = reply.Status.ToString(CultureInfo.InvariantCulture),
            Error = reply.Code,
            Sha256 = reply.Status == 200 ? Convert.ToHexStringLower(SHA256.HashData(reply.Body)) : "",
        });
    }
}
