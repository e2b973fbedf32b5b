using Microsoft.Extensions.Options;
using Millrace.Imaging.Dialects;

namespace Millrace.Edge.Delivery.Sources;

/// <summary>Fetches HTTP sources, those of image URLs within the limits of <see cref="HostGate"/>.</summary>
internal sealed class WebSources(HttpSourceFetcher fetcher, HostGate hosts, IOptions<SourceOptions> options)
{
    private static readonly string SuspendedMessage =
        $"Requests to the source server are temporarily suspended after {HostGate.FailuresMax} consecutive failures.";

    /// <summary>Fetches a source without retrying.</summary>
    /// <param name="allows">Checks the source URL and each redirect target.</param>
    /// <param name="abandoned">Signals that no client is waiting, which is not a failure of the host.</param>
    /// <param name="cancellationToken">Signals <paramref name="abandoned"/> or the timeout.</param>
    public async Task<SourceFetchResult> FetchAsync(
        SourceRequest request, Func<Uri, bool> allows, SourceRead read, CancellationToken abandoned,
        CancellationToken cancellationToken)
    {
        // A client of the API decides when to retry, and sends a URL that is already percent-encoded.
        if (request.Policy.IsForApi)
        {
            HttpFetch direct = new(request.Tenant, request.Source, allows, request.Policy.ApiTimeout) { Read = read };
            return (await fetcher.FetchAsync(direct, cancellationToken)).Result;
        }
        var source = WebUrl.Escape(request.Source);
        if (!Uri.TryCreate(source, UriKind.Absolute, out var url))
        {
            return new SourceFetchResult.Failed(
                SourceProblems.Rejected("The source is not a valid URL."), SourceFailure.Rejected);
        }
        using var permit = await hosts.EnterAsync(request.Tenant, url, cancellationToken);
        if (permit is null)
            return new SourceFetchResult.Failed(SourceProblems.Failed(SuspendedMessage), SourceFailure.Unavailable);
        var fetch = new HttpFetch(request.Tenant, source, allows, options.Value.Timeout)
        {
            Read = read,
            IsForServer = request.Policy.IsServer,
            IsTrusted = request.IsTrusted,
        };
        try
        {
            var outcome = await fetcher.FetchAsync(fetch, cancellationToken);
            permit.IsHealthy = outcome.IsHostHealthy;
            return outcome.Result;
        }
        catch (OperationCanceledException)
        {
            var isWaiting = read.Memory is ByteReservation { IsWaiting: true };
            permit.IsHealthy = isWaiting || abandoned.IsCancellationRequested ? null : false;
            throw;
        }
    }
}
