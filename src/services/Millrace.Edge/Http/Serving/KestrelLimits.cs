using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Transport.Sockets;
using Microsoft.Extensions.Options;
using Millrace.Edge.Http.Uploads;
using Millrace.Imaging.Formats;
using Millrace.Urls.Imgproxy;

namespace Millrace.Edge.Http.Serving;

/// <summary>
/// Sets Kestrel's request size limits. <see cref="WebComposition"/> sets the timeouts and connection limits.
/// </summary>
internal sealed class KestrelLimits(IOptions<ServingOptions> options, ImageLimits images)
    : IConfigureOptions<KestrelServerOptions>, IConfigureOptions<SocketTransportOptions>
{
    /// <summary>The longest image URL, plus space for the method, path prefix and HTTP version.</summary>
    private const int RequestLineBytesMax = ImageUrlReader.LengthMax + 1024;

    /// <summary>
    /// The maximum number of bytes to read ahead per connection. Memory use is this value times the number of
    /// connections.
    /// </summary>
    private const int ReadAheadBytesMax = 256 * 1024;

    public void Configure(KestrelServerOptions server)
    {
        var limits = server.Limits;
        limits.MaxRequestHeadersTotalSize = options.Value.HeaderBytesMax;
        limits.MaxRequestLineSize = RequestLineBytesMax;
        limits.MaxRequestBufferSize = ReadAheadBytesMax;
        limits.MaxRequestBodySize = UploadLimits.FramedBytesMax(images);
    }

    public void Configure(SocketTransportOptions sockets) => sockets.MaxReadBufferSize = ReadAheadBytesMax;
}
