using System.ComponentModel;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;
using Millrace.Core.Jobs;
using Millrace.Core.Originals;
using Millrace.Edge.Api.Requests;
using Millrace.Edge.Http.Problems;
using Millrace.Edge.Jobs;

namespace Millrace.Edge.Erasure;

/// <summary>Handles <c>POST /v1/originals:erase</c> and <c>POST /v1/jobs/{id}:erase</c>.</summary>
internal sealed partial class EraseEndpoint(Erasers erasers, ILogger<EraseEndpoint> log)
{
    private const string RetryAfterSeconds = "2";

    public async Task<ApiResponse> EraseOriginalsAsync(ApiRequest call, EraseOriginalsRequest request)
    {
        var selected = request.Path ?? request.Prefix!;
        var run = new ErasureRun(erasers, call.Caller, new(selected), call.RequestAborted);
        if (request.DryRun) return Respond(call, await run.CountAsync(request.Cursor));
        var result = await run.EraseAsync(request.Cursor);
        LogErasure(call.Tenant, selected, result.Complete ? "complete" : "in progress", call.Caller.Key ?? "none");
        return Respond(call, result);
    }

    public async Task<ApiResponse> EraseJobAsync(ApiRequest call)
    {
        if (!Guid.TryParseExact(call.GetRouteValue("id"), "D", out var id))
            return Problem.Create(ProblemKinds.JobNotFound);
        var erasure = await erasers.Jobs.EraseAsync(call.Tenant, id, call.RequestAborted);
        if (erasure == JobErasure.Unknown) return Problem.Create(ProblemKinds.JobNotFound);
        if (erasure == JobErasure.Running)
            return Respond(call, ErasureDto.Nothing with { WaitingFor = ErasureRun.RunningJob });
        if (!await erasers.Store.TryScrubAsync(call.RequestAborted))
            return Respond(call, ErasureDto.Nothing with { WaitingFor = ErasureRun.Backup });
        return Respond(call, ErasureDto.Nothing with { Jobs = 1, Complete = true });
    }

    private static ApiResponse Respond(ApiRequest call, ErasureDto result)
    {
        if (result.WaitingFor is not null) call.Context.Response.Headers.RetryAfter = RetryAfterSeconds;
        var status = result.Complete ? StatusCodes.Status200OK : StatusCodes.Status202Accepted;
        return ApiResponse.Json(result, status: status);
    }

    [LoggerMessage(3186, LogLevel.Information, "Tenant {Tenant}'s erasure of '{Selected}' is {State} (API key {Key})")]
    private partial void LogErasure(string tenant, string selected, string state, string key);
}

internal sealed record EraseOriginalsRequest : ActionRequest
{
    [Description("The path of the only original to erase.")] public string? Path { get; init; }

    [Description("The folder to erase, instead of a path. It must end in a slash.")]
    public string? Prefix { get; init; }

    [Description("Whether to count what would be erased, and change nothing.")] public bool DryRun { get; init; }

    [Description("The value of 'next' in the previous response.")] public string? Cursor { get; init; }

    protected override Problem? Check()
    {
        if (Cursor is not null && JobKeys.ParseId(Cursor) is null)
            return Reject("cursor", "the value of 'next' from a previous response");
        if (Path is null) return CheckPrefix();
        if (Prefix is not null) return Reject("prefix", "either a path or a prefix");
        return OriginalPath.Check(Path) is null ? null : Reject("path", "a path, such as sellers/42/a.jpg");
    }

    private Problem? CheckPrefix()
    {
        var isFolder = Prefix is [.. var folder, '/'] && OriginalPath.Check(folder) is null;
        if (isFolder) return null;
        return Reject("prefix", "a folder such as sellers/42/, which ends in a slash but starts without one");
    }

    private static Problem Reject(string parameter, string allowed) =>
        Problem.Create(ProblemKinds.BadParameter) with { Parameter = parameter, Allowed = allowed };
}
