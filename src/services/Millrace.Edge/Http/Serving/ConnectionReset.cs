using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Http;

namespace Millrace.Edge.Http.Serving;

/// <summary>Handles a client that resets its connection while its request body is being read.</summary>
internal static class ConnectionReset
{
    /// <summary>
    /// Aborts the request after a reset. Kestrel would otherwise try to read the rest of the body, and log an error.
    /// </summary>
    public static void AbortIfReset(this HttpContext context, Exception exception)
    {
        if (exception is ConnectionResetException) context.Abort();
    }
}
