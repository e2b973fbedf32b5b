using Millrace.Region.Load;
using Millrace.Region.Watch;

namespace Millrace.Cluster.Checks;

/// <summary>
/// Sends conversions until JIT compilation has finished. All processes of a check start together on one machine, where
/// their compilers would otherwise take the CPU time that the check's load needs.
/// </summary>
internal static class WarmUp
{
    private const int BatchRequests = 200;
    private const int Concurrency = 8;
    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(30);

    public static async Task RunAsync(CheckContext context, Verdict verdict, CancellationToken cancellationToken)
    {
        using var balancer = new Balancer(() => context.EdgeAddresses, RequestTimeout, context.Time);
        var responses = new List<ClientResponse>();
        var compilation = CompilerMonitor.WaitUntilFinishedAsync(
            [.. context.Region.Edges, .. context.Region.Workers], cancellationToken);
        while (!compilation.IsCompleted)
        {
            responses.AddRange(await ClosedLoop.RunAsync(
                BatchRequests, Concurrency,
                index => balancer.ConvertAsync(
                    context.Photos.Smallest, "width=200", $"tenant-{index % Concurrency}", cancellationToken)));
        }
        await compilation;
        verdict.Expect(responses.All(response => response.IsConverted), $"warm-up: {Summary.Format(responses)}");
    }
}
