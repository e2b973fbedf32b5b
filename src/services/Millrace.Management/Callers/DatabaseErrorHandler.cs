using System.Data.Common;
using Microsoft.AspNetCore.Http;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.Logging;
using Millrace.Management.Responses;
using Millrace.Management.Store;

namespace Millrace.Management.Callers;

/// <summary>Converts database failures into 503 responses with a Retry-After header.</summary>
internal sealed partial class DatabaseErrorHandler(ILogger<DatabaseErrorHandler> log)
{
    private static readonly TimeSpan RetryAfter = TimeSpan.FromSeconds(1);

    /// <summary>Runs a request handler and returns 503 if the database fails before the response has started.</summary>
    public async Task GuardAsync(HttpContext context, Func<Task> serve)
    {
        try
        {
            await serve();
        }
        catch (Exception exception) when (IsDatabaseError(exception) && !context.Response.HasStarted)
        {
            LogAway(exception.GetBaseException().Message);
            await ProblemWriter.WriteAsync(
                context, Problem.Create(ProblemKinds.DatabaseUnavailable) with { RetryAfter = RetryAfter });
        }
    }

    private static bool IsDatabaseError(Exception exception) => exception is ManagementStoreException or DbException
        or DbUpdateException or TimeoutException or InvalidOperationException { InnerException: DbException };

    [LoggerMessage(7501, LogLevel.Warning, "Request failed because the database is unavailable: {Reason}")]
    private partial void LogAway(string reason);
}
