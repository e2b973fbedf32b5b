using Millrace.Edge.Delivery.Sources;
using Millrace.Imaging.Formats;
using Millrace.Imaging.Formats.Video;

namespace Millrace.Edge.Delivery;

/// <summary>The result of a fetch, together with its memory reservation. Disposing it releases both.</summary>
internal sealed class SourceDownload(SourceFetchResult result, ByteReservation reservation) : IDisposable
{
    private bool _isOwner = true;

    public SourceFetchResult Result => result;

    /// <param name="known">The version that the caller already has, or <see cref="SourceVersion.None"/>.</param>
    /// <param name="still">The frame that is needed if the source is a video, or null for the whole file.</param>
    public static async Task<SourceDownload> FetchAsync(
        ImageSources sources, SourceRequest request, SourceVersion known, ImageLimits limits, VideoStill? still,
        CancellationToken cancellationToken)
    {
        var reservation = sources.CreateReservation(request.Tenant, limits);
        try
        {
            var read = new SourceRead(reservation) { Known = known, Stills = still is null ? [] : [still] };
            return new(await sources.FetchAsync(request, read, cancellationToken), reservation);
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
