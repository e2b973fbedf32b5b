using System.Globalization;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Millrace.Core.Jobs;
using Millrace.Core.Poison;
using Millrace.Core.Tickets;
using Millrace.Edge.Dispatch;
using Millrace.Edge.Http.Callers;
using Millrace.Edge.Jobs;

namespace Millrace.Edge.Internal;

/// <summary>
/// Operator endpoints that list and release quarantined images, list dead jobs, and report worker and queue status.
/// </summary>
internal sealed partial class OperatorEndpoints(
    IPoisonLedger ledger, ITicketQueue queue, Fleet fleet, Dispatcher open, FirstSightGate gate,
    IOptions<DispatchOptions> options, TimeProvider time, ILogger<OperatorEndpoints> log, DeadJobs? dead = null)
{
    private const int LimitDefault = 100;
    private const int LimitMax = 1000;
    private const string InvalidLimitMessage = "The limit parameter must be an integer from 0 to 1000.";

    private readonly Guid _instance = Guid.CreateVersion7(time.GetUtcNow());

    /// <summary>
    /// Handles <c>GET /internal/v1/poison?limit=100</c>. Returns up to 1,000 ledger entries, newest first.
    /// </summary>
    public Task ListAsync(HttpContext context)
    {
        if (ParseLimit(context) is not { } limit) return RejectAsync(context, InvalidLimitMessage);
        IReadOnlyList<PoisonEntryResponse> list =
            [.. ledger.List().OrderByDescending(entry => entry.LastAt).Take(limit).Select(ToResponse)];
        return context.Response.WriteAsJsonAsync(
            list, OperatorJson.Default.IReadOnlyListPoisonEntryResponse, cancellationToken: context.RequestAborted);
    }

    /// <summary>
    /// Handles <c>DELETE /internal/v1/poison/{fingerprint}</c>. Returns 204 if the fingerprint was released, or 404 if
    /// it is unknown.
    /// </summary>
    public async Task ReleaseAsync(HttpContext context)
    {
        var text = Uri.UnescapeDataString(context.Request.RouteValues["fingerprint"] as string ?? "");
        var name = OperatorHeader.Read(context.Request);
        if (text.Length is 0 or > Fingerprint.LengthMax || !text.All(c => c == '/' || char.IsAsciiHexDigitLower(c)))
        {
            await RejectAsync(context, "The image fingerprint is not valid.");
            return;
        }
        if (name is null)
        {
            await RejectAsync(context, OperatorHeader.InvalidMessage);
            return;
        }
        var isKnown = await ledger.ReleaseAsync(
            new Fingerprint(text), name, time.GetUtcNow(), context.RequestAborted);
        if (isKnown) LogReleased(text, name);
        context.Response.StatusCode = isKnown ? StatusCodes.Status204NoContent : StatusCodes.Status404NotFound;
    }

    /// <summary>
    /// Handles <c>GET /internal/v1/dead?limit=100</c>. Returns up to 1,000 abandoned jobs, newest first.
    /// </summary>
    public async Task ListDeadAsync(HttpContext context)
    {
        if (ParseLimit(context) is not { } limit)
        {
            await RejectAsync(context, InvalidLimitMessage);
            return;
        }
        IReadOnlyList<DeadJob> list = dead is null ? [] : await dead.ListAsync(limit, context.RequestAborted);
        await context.Response.WriteAsJsonAsync(
            list, OperatorJson.Default.IReadOnlyListDeadJob, cancellationToken: context.RequestAborted);
    }

    /// <summary>Handles <c>GET /internal/v1/status</c>.</summary>
    public Task StatusAsync(HttpContext context) => context.Response.WriteAsJsonAsync(
        new EdgeStatusResponse(
            options.Value.Name, _instance, [.. fleet.List().Select(ToResponse)], [.. queue.Health.Select(ToResponse)],
            open.Count, open.Claimed, gate.Waiting, ledger.LagReason),
        OperatorJson.Default.EdgeStatusResponse, cancellationToken: context.RequestAborted);

    private static PoisonEntryResponse ToResponse(PoisonEntry entry) => new(
        entry.Fingerprint.Text, entry.Strikes, entry.IsQuarantined, entry.Tenant,
        entry.Cause.ToString().ToLowerInvariant(), entry.Witness, entry.LastAt, entry.ExpiresAt, entry.HeldUntil);

    private static WorkerStatusResponse ToResponse(FleetMember member) => new(
        member.Worker.Name, member.Worker.Instance, member.Worker.Build, member.Worker.Kernels, member.Pace,
        member.IsThrottled);

    private static CellStatusResponse ToResponse(CellHealth cell) => new(
        cell.Cell, cell.IsHealthy, cell.Reason,
        [.. cell.Lanes.Select(
            lane => new LaneStatusResponse(lane.Lane.Name(), lane.Depth, lane.OldestAge.TotalSeconds))]);

    private static int? ParseLimit(HttpContext context)
    {
        var text = context.Request.Query["limit"].ToString();
        if (text.Length == 0) return LimitDefault;
        return int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var limit)
            ? Math.Min(limit, LimitMax)
            : null;
    }

    private static Task RejectAsync(HttpContext context, string reason)
    {
        context.Response.StatusCode = StatusCodes.Status400BadRequest;
        context.Response.ContentType = "text/plain; charset=utf-8";
        return context.Response.WriteAsync(reason + "\n", context.RequestAborted);
    }

    [LoggerMessage(3044, LogLevel.Information,
        "The image with fingerprint {Fingerprint} was released from quarantine by {Operator}.")]
    private partial void LogReleased(string fingerprint, string @operator);
}
