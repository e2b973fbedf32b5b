using Microsoft.AspNetCore.Http;
using Millrace.Core.Objects;

namespace Millrace.Edge.Http.Serving;

/// <summary>Streams an object from the object store as the response body.</summary>
internal static class StoredBody
{
    public static async Task CopyAsync(HttpContext context, StoredObject stored)
    {
        try
        {
            await stored.Content.CopyToAsync(context.Response.Body, context.RequestAborted);
        }
        catch (ObjectStoreException) when (context.Response.HasStarted)
        {
            // The response has started, so aborting the connection is the only way to signal that it is incomplete.
            context.Abort();
        }
    }
}
