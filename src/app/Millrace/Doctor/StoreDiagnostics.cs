using System.Globalization;
using System.Text;
using Millrace.Core.Objects;
using Millrace.Hosting.SingleServer;
using Millrace.Storage.Files;

namespace Millrace.Doctor;

/// <summary>
/// Checks the object store's clock, and checks that only one of several concurrent attempts to create the same object
/// succeeds.
/// </summary>
internal sealed class StoreDiagnostics(IObjectStore store, TimeProvider time)
{
    private const int ConcurrentWriters = 8;
    private static readonly TimeSpan WarningSkew = TimeSpan.FromSeconds(3);

    /// <summary>Creates, reads and deletes a test object under <c>doctor/</c>.</summary>
    public async Task<IReadOnlyList<Finding>> RunAsync(CancellationToken cancellationToken)
    {
        var key = ObjectKey.Parse("doctor/" + Guid.CreateVersion7(time.GetUtcNow()).ToString("N"));
        try
        {
            return await ExamineAsync(key, cancellationToken);
        }
        catch (ObjectStoreException exception)
        {
            return [Finding.Error("store", exception.Message)];
        }
    }

    /// <summary>Reports originals that a bucket hides, which keep a single server from starting.</summary>
    public static async Task<IReadOnlyList<Finding>> FindHiddenAsync(
        HiddenOriginalsRule rule, CancellationToken cancellationToken)
    {
        try
        {
            var problem = await rule.FindHiddenAsync(cancellationToken);
            return problem is null ? [] : [Finding.Error("store", problem)];
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            return [Finding.Error("store", exception.Message)];
        }
    }

    /// <summary>Warns if a local store has files that its database does not list.</summary>
    public static IReadOnlyList<Finding> FindSetAside(FileObjectStore files) =>
        files.DescribeSetAside() is { } warning ? [Finding.Warning("store", warning)] : [];

    private async Task<IReadOnlyList<Finding>> ExamineAsync(ObjectKey key, CancellationToken cancellationToken)
    {
        var (before, start) = (time.GetUtcNow(), time.GetTimestamp());
        var racing = await Task.WhenAll(Enumerable.Range(0, ConcurrentWriters).Select(
            racer => PutAsync(key, racer, cancellationToken)));
        var took = time.GetElapsedTime(start);
        var later = await PutAsync(key, ConcurrentWriters, cancellationToken);
        var head = await store.HeadAsync(key, cancellationToken);
        await store.DeleteAsync(key, cancellationToken);
        var winners = racing.Count(outcome => outcome == PutOutcome.Stored);
        return
        [
            EvaluateCreateOnly(winners, later, took),
            head is { } stored
                ? EvaluateClock(stored.ModifiedAt - before, took)
                : Finding.Error("store", "An object was not found immediately after it was written."),
        ];
    }

    private Task<PutOutcome> PutAsync(ObjectKey key, int racer, CancellationToken cancellationToken)
    {
        var text = Encoding.ASCII.GetBytes(racer.ToString(CultureInfo.InvariantCulture));
        return store.PutAsync(key, new MemoryStream(text), text.Length, PutMode.Create, cancellationToken);
    }

    private static Finding EvaluateCreateOnly(int winners, PutOutcome later, TimeSpan took)
    {
        var seen = string.Create(
            CultureInfo.InvariantCulture,
            $"{winners} of {ConcurrentWriters} concurrent create-only writes succeeded in "
            + $"{took.TotalMilliseconds:0} ms");
        if (later != PutOutcome.Exists || winners == 0)
            return Finding.Error("store", seen + ". The store does not handle create-only writes correctly");
        return winners == 1
            ? Finding.Ok("store", seen)
            : Finding.Warning("store", seen + ". Only one should succeed. To use this store anyway, enable "
                + "Storage:S3:AllowRacingCreates");
    }

    private static Finding EvaluateClock(TimeSpan ahead, TimeSpan took)
    {
        // Some stores report timestamps in whole seconds.
        var off = ahead < TimeSpan.Zero ? -ahead : ahead > took ? ahead - took : TimeSpan.Zero;
        var seen = string.Create(
            CultureInfo.InvariantCulture, $"the object store's clock is off by {off.TotalSeconds:0.0} s");
        return off > WarningSkew
            ? Finding.Warning("clock", seen + ". Synchronize both clocks with NTP")
            : Finding.Ok("clock", seen);
    }
}
