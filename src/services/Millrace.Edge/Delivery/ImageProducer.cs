using Microsoft.Extensions.Options;
using Millrace.Core.Tickets;
using Millrace.Edge.Admission;
using Millrace.Edge.Admission.State;
using Millrace.Edge.Conversion;
using Millrace.Edge.Delivery.Cache;
using Millrace.Edge.Delivery.Sources;
using Millrace.Imaging.Conversions;

namespace Millrace.Edge.Delivery;

/// <summary>
/// The second stage of a picture: converts its source by the way that a POST takes. Knows no request: what it makes is
/// for all who ask for it at that moment.
/// </summary>
internal sealed class ImageProducer(
    ConversionStage conversion, AdmissionGate gate, IOptions<ConvertOptions> convert,
    IOptions<AdmissionOptions> admission, TimeProvider time, ImageCache cache)
{
    // Pictures wait for their turn and are not refused: pages have many at once, and browsers do not ask again. Half of
    // the edge's places stay free for whoever sends images.
    private readonly FairLimiter _turns = new(Math.Max(1, admission.Value.RequestsMax / 2));

    /// <summary>Converts what was seen; or says why there is no picture.</summary>
    /// <param name="request">The first that asked.</param>
    /// <param name="seen">With its bytes; they are given back before this returns, unless they are the answer.</param>
    /// <param name="gone">Nobody waits any more.</param>
    public async Task<ImageResult> ProduceAsync(ImageRequest request, InspectedSource seen, CancellationToken gone)
    {
        if (seen.Problem is { } problem) return new(seen, problem);
        if (seen.IsPassthrough) return new(seen, null) { Image = CreatePassthroughImage(seen) };
        using (seen)
        {
            if (seen.Cached is { } kept) return new(seen, null) { Image = kept.Image.Share() };
            using var turn = await AcquireSlotAsync(seen.Call.Tenant, gone);
            if (turn is null) return new(seen, OverloadErrors.From(AdmissionVerdict.WaitTooLong, gate.RetryAfter()));
            var admitted = gate.Enter(
                request.Owner.Caller, seen.Call.RequestedLane, seen.Call.BytesIn, convert.Value.RequestTimeout,
                out var refusal);
            return admitted is null ? new(seen, refusal) : await ConvertAsync(request, seen, admitted, gone);
        }
    }

    // Null: there was none in the time that a conversion may take.
    private async Task<FairPermit?> AcquireSlotAsync(string tenant, CancellationToken gone)
    {
        using var timeout = new CancellationTokenSource(convert.Value.RequestTimeout, time);
        using var linked = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, gone);
        try
        {
            return await _turns.EnterAsync(tenant, 1, linked.Token);
        }
        catch (OperationCanceledException) when (!gone.IsCancellationRequested)
        {
            return null;
        }
    }

    private async Task<ImageResult> ConvertAsync(
        ImageRequest request, InspectedSource seen, AdmissionPermit admitted, CancellationToken gone)
    {
        var isTaken = false;
        try
        {
            var end = await ConvertAsync(seen, admitted, gone);
            var made = new ImageResult(seen, end.Problem) { Image = end.Image, Place = admitted };
            isTaken = true;
            if (made.Image is { } image && !request.Url.BypassesCache) Offer(request, seen, image);
            return made;
        }
        finally
        {
            if (!isTaken) admitted.Dispose();
        }
    }

    private void Offer(ImageRequest request, InspectedSource seen, ConvertedImage image)
    {
        var source = new KnownSource(seen.Version, seen.Upload!.SourceHash, seen.Call.Header!);
        var picture = new CacheEntry(image, seen.Call.Tag, seen.Call.BytesIn, source)
        {
            Tags = [.. request.Url.CacheTags.Select(tag => CacheFileInfo.HashTag(request.Source.Tenant, tag))],
        };
        cache.Offer(request.Key, picture, seen.Purges);
    }

    private async Task<ConversionStageResult> ConvertAsync(
        InspectedSource seen, AdmissionPermit admitted, CancellationToken gone)
    {
        if (admitted.SwitchLane(LaneSelector.SelectLane(seen.Call.Header!, seen.Call.Transform)) is { } barred)
            return new(null, barred);
        var limit = convert.Value.RequestTimeout;
        using var deadline = new RequestDeadline(limit, time, gone, admitted.Shed);
        return await conversion.RunAsync(seen.Call, seen.Upload!, admitted, gone, deadline.Token);
    }

    // A raw source may be anything.
    private static ConvertedImage? CreatePassthroughImage(InspectedSource seen) => seen.Call.Header is { } header
        ? new(seen.Upload!.Source, header.Format, header.Width, header.Height, header.Frames, header, null)
        : null;
}
