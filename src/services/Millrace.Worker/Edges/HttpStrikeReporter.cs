using Microsoft.Extensions.Logging;
using Millrace.Core.Poison;
using Millrace.Core.WorkerProtocol;

namespace Millrace.Worker.Edges;

/// <summary>Sends a <see cref="StrikeReport"/> to all connected edges concurrently. Thread-safe.</summary>
internal sealed partial class HttpStrikeReporter(
    HttpEdgeLink link, EdgeConnector connector, TimeProvider time, ILogger<HttpStrikeReporter> logger) : IStrikeReporter
{
    /// <summary>The longest time by which an unresponsive edge delays the handling of a crash.</summary>
    private static readonly TimeSpan ReportTimeout = TimeSpan.FromSeconds(2);

    public Task ReportAsync(IReadOnlyList<Strike> strikes)
    {
        var report = StrikeReport.Write(strikes);
        return Task.WhenAll(link.ConnectedEdges.Select(edge => SendAsync(edge, report)));
    }

    private async Task SendAsync(Uri edge, byte[] report)
    {
        using var timeout = new CancellationTokenSource(ReportTimeout, time);
        try
        {
            using var response = await connector.SendAsync(
                edge, HttpMethod.Post, WorkerProtocolHttp.StrikesPath,
                request => request.Content = new ByteArrayContent(report), timeout.Token);
            response.EnsureSuccessStatusCode();
        }
        catch (Exception exception) when (exception is HttpRequestException or OperationCanceledException)
        {
            LogNotReported(edge, exception.Message);
        }
    }

    [LoggerMessage(2033, LogLevel.Warning,
        "Could not report a kernel crash to edge {Edge}: {Reason} The edge will read it from the poison ledger")]
    private partial void LogNotReported(Uri edge, string reason);
}
