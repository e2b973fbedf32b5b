namespace Millrace.Client;

/// <summary>Repeats the request of an erasure until the server reports that it is complete.</summary>
internal static class ErasureRequest
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(2);

    /// <param name="transport">Sends the requests.</param>
    /// <param name="create">Creates the request for a cursor, which can be null.</param>
    /// <param name="onWait">See <see cref="EraseOptions.OnWait"/>.</param>
    /// <param name="cancellationToken">Cancels the requests and the wait.</param>
    public static async Task<Erasure> RunAsync(
        Transport transport, Func<string?, HttpRequestMessage> create, Action<string>? onWait,
        CancellationToken cancellationToken)
    {
        var total = new Erasure(0, 0, 0, 0, 0);
        for (string? cursor = null; ;)
        {
            var step = await transport.GetJsonAsync(
                () => create(cursor), ClientJson.Default.ErasureDto, isRepeatable: true, cancellationToken)
                .ConfigureAwait(false);
            total = new(
                total.Originals + step.Originals, total.TrashEntries + step.TrashEntries, total.Jobs + step.Jobs,
                total.Events + step.Events, total.Uploads + step.Uploads);
            if (step.Complete) return total with { VersionsRemain = step.VersionsRemain };
            cursor = step.Next;
            if (step.WaitingFor is null) continue;
            onWait?.Invoke(step.WaitingFor);
            await Task.Delay(PollInterval, transport.Time, cancellationToken).ConfigureAwait(false);
        }
    }
}

internal sealed record EraseDto(string? Path, string? Prefix, bool? DryRun, string? Cursor);

internal sealed record ErasureDto(
    int Originals, int TrashEntries, int Jobs, int Events, int Uploads, bool Complete, string? Next = null,
    string? WaitingFor = null, bool VersionsRemain = false);
