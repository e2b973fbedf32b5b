using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Millrace.Core.Poison;
using Millrace.Core.Tickets;
using Millrace.Edge.Api.Requests;
using Millrace.Edge.Dispatch;
using Millrace.Edge.Http.Callers;
using Millrace.Edge.Http.Problems;
using Millrace.Edge.Jobs;

namespace Millrace.Edge.Internal;

/// <summary>
/// Operator endpoints that list and release quarantined images, list dead jobs, and report worker and queue status.
/// </summary>
internal sealed partial class OperatorEndpoints(
    IPoisonLedger ledger, ITicketQueue queue, Fleet fleet, Dispatcher open, FirstSightGate gate,
    IOptions<DispatchOptions> options, TimeProvider time, ILogger<OperatorEndpoints> log, DeadJobs? dead = null)
{
    private const int EntriesMax = 1000;

    // These lists have only one page, which a higher limit does not extend.
    private static readonly Paging Pages = ApiPages.Create(limitDefault: 100, int.MaxValue) with { LimitMin = 0 };

    private readonly Guid _instance = Guid.CreateVersion7(time.GetUtcNow());

    /// <summary>
    /// Handles <c>GET /internal/v1/poison?limit=100</c>. Returns up to 1,000 ledger entries, newest first.
    /// </summary>
    public Task<ApiResponse> ListAsync(ApiRequest call) => ListAsync(call, limit =>
    {
        var entries = ledger.List().OrderByDescending(entry => entry.LastAt).Take(limit).Select(ToResponse);
        return Task.FromResult(ApiResponse.Json([.. entries], OperatorJson.Default.IReadOnlyListPoisonEntryResponse));
    });

    /// <summary>
    /// Handles <c>DELETE /internal/v1/poison/{fingerprint}</c>. Returns 204 if the fingerprint was released, or 404 if
    /// it is unknown.
    /// </summary>
    public async Task<ApiResponse> ReleaseAsync(ApiRequest call)
    {
        var text = Uri.UnescapeDataString(call.Http.RouteValues["fingerprint"] as string ?? "");
        if (text.Length is 0 or > Fingerprint.LengthMax || !text.All(c => c == '/' || char.IsAsciiHexDigitLower(c)))
            return new Problem(ProblemKinds.BadParameter, "The image fingerprint is not valid.");
        var name = OperatorHeader.Read(call.Http);
        if (!name.IsSuccess) return name.Error;
        if (!await ledger.ReleaseAsync(new Fingerprint(text), name.Value, time.GetUtcNow(), call.RequestAborted))
            return new Problem(ProblemKinds.NotFound, "No image with this fingerprint has strikes.");
        LogReleased(text, name.Value);
        return ApiResponse.NoContent;
    }

    /// <summary>
    /// Handles <c>GET /internal/v1/dead?limit=100</c>. Returns up to 1,000 abandoned jobs, newest first.
    /// </summary>
    public Task<ApiResponse> ListDeadAsync(ApiRequest call) => ListAsync(call, async limit =>
    {
        var jobs = dead is null ? [] : await dead.ListAsync(limit, call.RequestAborted);
        return ApiResponse.Json(jobs, OperatorJson.Default.IReadOnlyListDeadJob);
    });

    /// <summary>Handles <c>GET /internal/v1/status</c>.</summary>
    public Task<ApiResponse> StatusAsync(ApiRequest _) => Task.FromResult(ApiResponse.Json(
        new EdgeStatusResponse(
            options.Value.Name, _instance, [.. fleet.List().Select(ToResponse)], [.. queue.Health.Select(ToResponse)],
            open.Count, open.Claimed, gate.Waiting, ledger.LagReason),
        OperatorJson.Default.EdgeStatusResponse));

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

    private static async Task<ApiResponse> ListAsync(ApiRequest call, Func<int, Task<ApiResponse>> list)
    {
        var page = Pages.Read(call);
        return page.IsSuccess ? await list(Math.Min(page.Value.Limit, EntriesMax)) : page.Error;
    }

    [LoggerMessage(3044, LogLevel.Information,
        "The image with fingerprint {Fingerprint} was released from quarantine by {Operator}.")]
    private partial void LogReleased(string fingerprint, string @operator);
}
