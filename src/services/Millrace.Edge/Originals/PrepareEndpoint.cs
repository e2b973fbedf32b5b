using System.ComponentModel;
using Microsoft.AspNetCore.Http;
using Millrace.Core.Tickets;
using Millrace.Edge.Admission;
using Millrace.Edge.Api.Requests;
using Millrace.Edge.Http.Problems;
using Millrace.Edge.Preparation;
using Millrace.Originals;
using Millrace.Web.OpenApi;

namespace Millrace.Edge.Originals;

/// <summary>Handles <c>POST /v1/originals:prepare</c>.</summary>
internal sealed class PrepareEndpoint(OriginalLibraries libraries, PreparedUrls urls, Preparer preparer)
{
    public const string Path = OriginalRequest.Path + ":prepare";

    private static readonly TimeSpan WaitMax = TimeSpan.FromSeconds(10);

    public async Task<ApiResponse> HandleAsync(ApiRequest call, PrepareOriginalRequest request)
    {
        var found = await libraries.Open(call.Caller).ResolveAsync(request.Path, call.RequestAborted);
        if (found?.Stored is not { } original) return Problem.Create(OriginalProblems.NotFound);
        if ((CheckLane(call) ?? urls.Check(call.Caller, original.Path, request.Prepare)) is { } problem) return problem;
        var order = new PreparationOrder(call.Caller, original.Path, original.Version, request.Prepare)
        {
            Wait = WaitMax,
            IsDryRun = request.DryRun,
        };
        var result = await preparer.PrepareAsync(order, call.RequestAborted);
        if (result.Delays.FirstOrDefault(delay => delay.Kind != ProblemKinds.JobNotFinished) is { } fault) return fault;
        var isDone = !result.Delays.Any();
        return ApiResponse.Json(
            new PreparationDto(result.Conversions, isDone, result.ToDto()),
            isDone ? StatusCodes.Status200OK : StatusCodes.Status202Accepted);
    }

    private static Problem? CheckLane(ApiRequest call) =>
        call.Caller.Limits is { } limits ? PlanErrors.CheckLane(limits, Lane.Bulk, isKnown: true) : null;
}

internal sealed record PrepareOriginalRequest(
    string Path,
    [property: Schema(ItemDescription = "The options of one of up to 16 image URLs, such as w:800/f:webp.")]
    IReadOnlyList<string> Prepare) : ActionRequest
{
    [Description("Whether to only count the conversions. Default: false.")] public bool DryRun { get; init; }

    protected override Problem? Check() => Prepare.Count == 0
        ? OriginalRequest.BadParameter(PreparedUrls.Field, "a list with at least one entry")
        : OriginalRequest.CheckPath(Path);
}

internal sealed record PreparationDto(
    [property: Description("The number of conversions that this request started, or that a dry run would start.")]
    int Conversions,
    [property: Description("If false, repeat the request. It does not start the same conversions again.")] bool Done,
    IReadOnlyList<PreparedSizeDto> Prepared);
