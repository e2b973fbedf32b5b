using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Millrace.Edge.Delivery.Requests;
using Millrace.Edge.Delivery.Sources;

namespace Millrace.Edge.Delivery.Responses;

/// <summary>
/// Tells the operator once that an origin prevents caching. Many web frameworks send <c>private</c> by default, and
/// nothing else would explain the load. Thread-safe.
/// </summary>
internal sealed partial class PrivateSourceWarning(
    IOptions<ImageServingOptions> options, ILogger<PrivateSourceWarning> log)
{
    // With either setting, the operator has already decided what happens to the origin's header.
    private bool _isSilent = options.Value.IgnorePrivate || options.Value.PassCacheControl;

    public void Check(ImageRequest request, SourceVersion source)
    {
        if (_isSilent || !request.Owner.Sources.IsServer) return;
        if (!source.IsPrivate) return;
        if (!Interlocked.Exchange(ref _isSilent, true)) LogPrivate(log);
    }

    [LoggerMessage(3125, LogLevel.Warning,
        "An origin sent 'Cache-Control: private' or 'no-store', so CDNs do not cache its images. If they are public, "
        + "correct the origin's header or set Pictures:IgnorePrivate to true. This warning is logged only once.")]
    private static partial void LogPrivate(ILogger log);
}
