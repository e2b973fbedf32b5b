using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Millrace.Core.Identity;
using Millrace.Management.Callers;
using Millrace.Management.Responses;
using Millrace.Management.Routes;

namespace Millrace.Management.Edges;

/// <summary>Serves the identity feed to edges and webhook senders over HTTP. See <see cref="IdentityWire"/>.</summary>
internal sealed class FeedEndpoints(IIdentityFeed feed)
{
    private static readonly byte[] LineEnd = [(byte)'\n'];

    /// <summary>Maps the four feed endpoints, which require the cluster secret.</summary>
    public void Map(RouteTable routes)
    {
        Map(routes, IdentityWire.SnapshotPath, SnapshotAsync);
        Map(routes, IdentityWire.ChangesPath, ChangesAsync);
        Map(routes, IdentityWire.KeysPath + "{hash}", FindKeyAsync);
        Map(routes, IdentityWire.DigestPath, DigestAsync);
    }

    private static void Map(RouteTable routes, string path, Func<HttpContext, IdentityReader, Task> tell) =>
        routes.Map([HttpMethods.Get], path, AccessPolicy.Cluster, QueryNames.Any, Guarded(tell));

    private async Task SnapshotAsync(HttpContext context, IdentityReader reader)
    {
        context.Response.ContentType = IdentityWire.LinesMediaType;
        context.Features.Get<IHttpResponseBodyFeature>()?.DisableBuffering();
        await foreach (var whole in feed.SnapshotAsync(reader, context.RequestAborted))
        {
            foreach (var page in IdentityPages.Cut(whole))
            {
                await context.Response.Body.WriteAsync(IdentityText.Write(page), context.RequestAborted);
                await context.Response.Body.WriteAsync(LineEnd, context.RequestAborted);
            }
        }
    }

    private async Task ChangesAsync(HttpContext context, IdentityReader reader)
    {
        var query = context.Request.Query;
        var after = IdentityWire.ReadAfter(query[IdentityWire.After], query[IdentityWire.History]);
        var wait = IdentityWire.ReadWait(query[IdentityWire.WaitMs]);
        if (after is null || wait is null)
        {
            await RefuseAsync(context, "The 'after' or 'waitMs' parameter is missing or out of range.");
            return;
        }
        var page = await feed.ChangesAsync(reader, after.Value, wait.Value, context.RequestAborted);
        await WriteAsync(context, IdentityText.Write(IdentityPages.Cut(page).First()));
    }

    private async Task FindKeyAsync(HttpContext context, IdentityReader reader)
    {
        if (!KeyHash.TryParse(context.Request.RouteValues["hash"] as string, out var hash))
        {
            await RefuseAsync(context, "The key hash must be 64 lowercase hexadecimal digits.");
            return;
        }
        var entries = await feed.FindKeyAsync(reader, hash, context.RequestAborted);
        await WriteAsync(context, IdentityText.Write(entries));
    }

    private async Task DigestAsync(HttpContext context, IdentityReader reader) =>
        await WriteAsync(context, IdentityText.Write(await feed.DigestAsync(reader, context.RequestAborted)));

    // If the feed fails after the response has started, abort the connection so that the reader detects the truncation.
    private static RequestDelegate Guarded(Func<HttpContext, IdentityReader, Task> tell) => async context =>
    {
        var query = context.Request.Query;
        if (IdentityWire.ReadReader(query[IdentityWire.Reader], query[IdentityWire.Role]) is not { } reader)
        {
            await RefuseAsync(context, "The 'reader' or 'role' parameter is missing or invalid.");
            return;
        }
        try
        {
            await tell(context, reader with { IsLeaving = query[IdentityWire.Leaving] == "true" });
        }
        catch (IdentityFeedException) when (!context.Response.HasStarted)
        {
            await ProblemWriter.WriteAsync(
                context, Problem.Of(ProblemKinds.DatabaseAway) with { RetryAfter = TimeSpan.FromSeconds(1) });
        }
        catch (IdentityFeedException)
        {
            context.Abort();
        }
    };

    private static Task WriteAsync(HttpContext context, byte[] text)
    {
        context.Response.ContentType = IdentityWire.TextMediaType;
        context.Response.ContentLength = text.Length;
        return context.Response.Body.WriteAsync(text, context.RequestAborted).AsTask();
    }

    private static Task RefuseAsync(HttpContext context, string reason) =>
        ProblemWriter.WriteAsync(context, Problem.Of(ProblemKinds.BadRequest, reason));
}
