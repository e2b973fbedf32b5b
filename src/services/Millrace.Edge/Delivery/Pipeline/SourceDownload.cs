using Millrace.Edge.Delivery.Sources;
using Millrace.Imaging.Formats;

namespace Millrace.Edge.Delivery.Pipeline;

/// <summary>The result of a fetch, together with its memory reservation. Disposing it releases both.</summary>
internal sealed class SourceDownload(SourceFetchResult result, ByteReservation reservation) : IDisposable
{
    private bool _isOwner = true;

    public SourceFetchResult Result => result;

    /// <param name="describe">Says what to read, given a read of the whole source.</param>
    public static async Task<SourceDownload> FetchAsync(
        ImageSources sources, SourceRequest request, ImageLimits limits, Func<SourceRead, SourceRead> describe,
        CancellationToken cancellationToken)
    {
        var reservation = sources.CreateReservation(request.Tenant, limits);
        try
        {
            return new(await sources.FetchAsync(request, describe(new(reservation)), cancellationToken), reservation);
        }
        catch
        {
            reservation.Dispose();
            throw;
        }
    }

    /// <summary>Moves ownership to a new instance, so that the data can outlive this one.</summary>
    public SourceDownload Transfer()
    {
        _isOwner = false;
        return new(result, reservation);
    }

    public void Dispose()
    {
        if (!_isOwner) return;
        _isOwner = false;
        (result as SourceFetchResult.Fetched)?.Upload.Dispose();
        reservation.Dispose();
    }
}
