using Microsoft.AspNetCore.Http;
using Millrace.Core.Objects;

namespace Millrace.Edge.Conversion;

/// <summary>Sends response bodies, so that a slow client holds nothing that other requests need.</summary>
internal interface IResponseBodyWriter
{
    /// <param name="tenant">The tenant whose share of the buffers for slow clients applies.</param>
    /// <param name="owner">
    /// Keeps <paramref name="bytes"/> valid. It is disposed before any long wait for the client.
    /// </param>
    ValueTask WriteAsync(HttpContext context, string tenant, ReadOnlyMemory<byte> bytes, IDisposable owner);

    /// <summary>Streams a stored object as the body of a response whose <c>Content-Length</c> has been set.</summary>
    /// <param name="tenant">The tenant whose share of the buffers for slow clients applies.</param>
    /// <param name="stored">Holds a connection to the store, so it is disposed early if the client is slow.</param>
    Task CopyAsync(HttpContext context, string tenant, StoredObject stored);
}
