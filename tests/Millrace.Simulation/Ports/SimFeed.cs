using System.Runtime.CompilerServices;
using Millrace.Core.Identity;
using Millrace.Simulation.VirtualTime;

namespace Millrace.Simulation.Ports;

/// <summary>One edge's client for the simulated identity feed.</summary>
internal sealed class SimFeed(SimManagement management, SimNetwork network, SimProcess process) : IIdentityFeed
{
    private static readonly TimeSpan CallTimeout = TimeSpan.FromSeconds(2);

    public async IAsyncEnumerable<IdentityPage> ReadSnapshotAsync(
        IdentityReader reader, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var pages = await CallAsync(
            "read snapshot", () => management.SnapshotAsync(reader), CallTimeout, cancellationToken);
        foreach (var page in pages)
        {
            await Task.Delay(network.Faults.Delay(), process.Time, cancellationToken);
            if (network.Faults.Loses()) throw new IdentityFeedException("The snapshot download was interrupted.");
            yield return page;
        }
    }

    public async ValueTask<IdentityPage> GetChangesAsync(
        IdentityReader reader, FeedPosition after, TimeSpan wait, CancellationToken cancellationToken) =>
        await CallAsync(
            "get changes", () => management.ChangesAsync(reader, after.Revision, wait), wait + CallTimeout,
            cancellationToken);

    public async ValueTask<IReadOnlyList<IdentityEntry>> FindKeyAsync(
        IdentityReader reader, KeyHash hash, CancellationToken cancellationToken) =>
        await CallAsync("find key", () => management.FindKeyAsync(hash), CallTimeout, cancellationToken);

    public async ValueTask<IdentityDigest> GetDigestAsync(IdentityReader reader, CancellationToken cancellationToken) =>
        await CallAsync("get digest", management.DigestAsync, CallTimeout, cancellationToken);

    private async Task<T> CallAsync<T>(
        string step, Func<Task<T>> serve, TimeSpan timeout, CancellationToken cancellationToken)
    {
        try
        {
            return await network.CallAsync(process, management.Process, step, serve, timeout, cancellationToken);
        }
        catch (IOException exception)
        {
            throw new IdentityFeedException(exception.Message, exception);
        }
    }
}
