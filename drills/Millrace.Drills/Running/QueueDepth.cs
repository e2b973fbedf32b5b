using System.Globalization;
using Millrace.Harness.Running;
using Millrace.Harness.Watch;

namespace Millrace.Drills.Running;

/// <summary>Reads the queue depth from the metrics of the first worker that responds.</summary>
internal sealed class QueueDepth : IDisposable
{
    private const string Name = "millrace_queue_depth";
    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(1);
    private readonly HttpClient _client = new() { Timeout = RequestTimeout };

    /// <summary>Returns the depth as text, or "unknown" if no worker responds.</summary>
    public async Task<string> ReadAsync(IReadOnlyList<RoleProcess> workers)
    {
        var metrics = new Metrics(_client);
        foreach (var worker in workers)
        {
            try
            {
                var depth = await metrics.SumAsync(
                    [worker.Start.Address], Name, _ => true, CancellationToken.None);
                return depth.ToString("0", CultureInfo.InvariantCulture);
            }
            catch (Exception exception) when (exception is HttpRequestException or OperationCanceledException)
            {
                // This worker is affected by a fault. Try the next one.
            }
        }
        return "unknown";
    }

    /// <inheritdoc/>
    public void Dispose() => _client.Dispose();
}
