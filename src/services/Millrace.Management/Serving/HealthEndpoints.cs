using System.Data.Common;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.EntityFrameworkCore;
using Millrace.Core.Availability;
using Millrace.Management.Callers;
using Millrace.Management.Routes;
using Millrace.Management.Store;

namespace Millrace.Management.Serving;

/// <summary>The liveness, readiness and service information endpoints.</summary>
internal sealed class HealthEndpoints(
    DatabaseConnector database, ResponseCounters answers, Draining draining, TimeProvider time)
{
    private static readonly TimeSpan TimeLimit = TimeSpan.FromSeconds(2);

    public void Map(RouteTable routes)
    {
        string[] methods = [HttpMethods.Get, HttpMethods.Head];
        routes.Map(
            methods, "/health/live", AccessPolicy.Everybody, QueryNames.Any, context => WriteAsync(context, "ok"))
            .DisableHttpMetrics();
        routes.Map(
            methods, "/health/ready", AccessPolicy.Everybody, QueryNames.Any, WriteReadinessAsync).DisableHttpMetrics();
        routes.Map(
            [HttpMethods.Get], ServiceDefinition.Path, AccessPolicy.Everybody, QueryNames.None, WriteServiceInfoAsync);
    }

    private async Task WriteServiceInfoAsync(HttpContext context)
    {
        context.Response.ContentType = ServiceInfoSerializer.MediaType;
        context.Response.Headers.CacheControl = "no-store";
        await context.Response.Body.WriteAsync(
            ServiceInfoSerializer.Serialize(ServiceDefinition.Management, answers), context.RequestAborted);
    }

    private async Task WriteReadinessAsync(HttpContext context)
    {
        var isLeaving = draining.IsDraining;
        if (!isLeaving && await IsDatabaseReachableAsync(context.RequestAborted))
        {
            await WriteAsync(context, "ok");
            return;
        }
        context.Response.StatusCode = StatusCodes.Status503ServiceUnavailable;
        await WriteAsync(context, isLeaving ? "The server is shutting down." : "The database is not responding.");
    }

    private async Task<bool> IsDatabaseReachableAsync(CancellationToken cancellationToken)
    {
        using var timeLimit = new CancellationTokenSource(TimeLimit, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeLimit.Token, cancellationToken);
        try
        {
            await using var db = database.Open();
            return await db.Counter.AnyAsync(either.Token);
        }
        catch (Exception exception) when (exception is DbException or TimeoutException
            or InvalidOperationException { InnerException: DbException })
        {
            return false;
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return false;
        }
    }

    private static Task WriteAsync(HttpContext context, string text)
    {
        context.Response.ContentType = "text/plain";
        return context.Response.WriteAsync(text + "\n", context.RequestAborted);
    }
}
