using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.Options;
using Millrace.Edge.Http.Uploads;
using Millrace.Imaging.Formats;

namespace Millrace.Edge.Http.Serving;

/// <summary>Limits the size of requests; <see cref="WebComposition"/> limits their time and number.</summary>
internal sealed class KestrelLimits(IOptions<ServingOptions> options, ImageLimits images)
    : IConfigureOptions<KestrelServerOptions>
{
    private const int RequestLineBytesMax = 8 * 1024;

    /// <summary>Read ahead from a connection before anybody asked: times connections, this is memory.</summary>
    private const int ReadAheadBytesMax = 256 * 1024;

    public void Configure(KestrelServerOptions server)
    {
        var limits = server.Limits;
        limits.MaxRequestHeadersTotalSize = options.Value.HeaderBytesMax;
        limits.MaxRequestLineSize = RequestLineBytesMax;
        limits.MaxRequestBufferSize = ReadAheadBytesMax;
        limits.MaxRequestBodySize = UploadLimits.FramedBytesMax(images);
    }
}
