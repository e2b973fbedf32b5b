using Microsoft.AspNetCore.Http;

namespace Millrace.Edge.Delivery.Pipeline;

/// <summary>The time that the pipeline spent on behalf of one request. A stage that did not run is null.</summary>
internal sealed class StageTimes(TimeProvider time)
{
    private readonly long _began = time.GetTimestamp();

    public TimeSpan? Downloading { get; private set; }

    /// <summary>The time until the end of the conversion that was spent neither downloading nor converting.</summary>
    public TimeSpan? Waiting { get; private set; }

    public TimeSpan? Converting { get; private set; }

    /// <summary>Returns the request's times, which a fallback image adds to.</summary>
    public static StageTimes GetOrStart(HttpContext context, TimeProvider time)
    {
        var times = context.Features.Get<StageTimes>() ?? new(time);
        context.Features.Set(times);
        return times;
    }

    public void AddDownload(TimeSpan took) => Downloading = Downloading.GetValueOrDefault() + took;

    /// <param name="took">Zero if the image did not reach a kernel.</param>
    public void AddConversion(TimeSpan took)
    {
        if (took > TimeSpan.Zero) Converting = Converting.GetValueOrDefault() + took;
        Waiting = time.GetElapsedTime(_began) - Downloading - Converting.GetValueOrDefault();
    }
}
