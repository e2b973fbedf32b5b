using Millrace.Core.Objects;

namespace Millrace.Storage.S3;

/// <summary>Rejects new originals while a lifecycle rule would delete them. Thread-safe.</summary>
/// <param name="findRule">Reads the rules, and describes one that deletes originals, or returns null.</param>
internal sealed class S3ExpirationGuard(Func<Task<string?>> findRule, TimeProvider time)
{
    private static readonly TimeSpan AcceptanceAgeMax = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan RejectionAgeMax = TimeSpan.FromSeconds(1);

    private readonly Lock _lock = new();
    private Task<Verdict>? _reading;
    private volatile Verdict? _known;

    /// <exception cref="ObjectStoreException">There is such a rule, or the store has never responded.</exception>
    public async Task CheckAsync(CancellationToken cancellationToken)
    {
        var verdict = await GetReading().WaitAsync(cancellationToken);
        if (verdict.Rule is { } rule) throw new ObjectStoreException(ObjectStoreFault.Expiring, rule);
    }

    private Task<Verdict> GetReading()
    {
        lock (_lock)
        {
            if (_reading is { IsCompleted: false }) return _reading;
            var known = _known;
            var ageMax = known?.Rule is null ? AcceptanceAgeMax : RejectionAgeMax;
            if (known is not null && time.GetElapsedTime(known.ReadAt) < ageMax) return _reading!;
            return _reading = ReadAsync(known);
        }
    }

    private async Task<Verdict> ReadAsync(Verdict? known)
    {
        try
        {
            return _known = new(await findRule(), time.GetTimestamp());
        }
        catch (ObjectStoreException exception) when (known is not null || exception.Fault == ObjectStoreFault.Refused)
        {
            // A bucket policy need not permit reading the rules, which 'doctor' reports.
            return _known = new(known?.Rule, time.GetTimestamp());
        }
    }

    private sealed record Verdict(string? Rule, long ReadAt);
}
