using Microsoft.AspNetCore.Http;
using Microsoft.Net.Http.Headers;
using Millrace.Core.Jobs;
using Millrace.Core.Objects;
using Millrace.Edge.Api.Requests;
using Millrace.Edge.Conversion;
using Millrace.Edge.Http.Problems;
using Millrace.Edge.Http.Serving;
using Millrace.Imaging.Conversions;
using Millrace.Imaging.Formats;

namespace Millrace.Edge.Jobs;

/// <summary>
/// Handles <c>GET</c> and <c>HEAD /v1/jobs/{id}/result[/{name}]</c>. Returns a stored result or a byte range of it. For
/// a failed transform, returns the same error as an interactive request.
/// </summary>
internal sealed class ResultEndpoint(
    JobViewReader views, IObjectStore store, IResponseBodyWriter body, TimeProvider time)
{
    private static readonly TimeSpan NextPoll = TimeSpan.FromSeconds(1);

    public async Task<ApiResponse> HandleAsync(ApiRequest call)
    {
        var found = await views.FindAsync(call);
        if (!found.IsSuccess) return found.Error;
        var view = found.Value;
        if (GetResultName(call, view.Record) is not { } name) return UnknownResult(view.Record);
        if (view.Outcome is { IsExpired: true }) return ResultUnavailable(JobState.Expired);
        var made = view.Outcome?.Transforms.FirstOrDefault(one => one.Name == name);
        if (made?.Failure is { } failure) return JobResponse.ToProblem(failure, view);
        return view.State.HasResults() ? await SendAsync(call, view, made!.Result!) : ResultUnavailable(view.State);
    }

    private static string? GetResultName(ApiRequest call, JobRecord record)
    {
        var asked = call.Http.RouteValues["name"] as string;
        if (asked is null) return record.Transforms.Count == 1 ? record.Transforms[0].Name : null;
        return record.Transforms.Any(transform => transform.Name == asked) ? asked : null;
    }

    private static Problem UnknownResult(JobRecord record) => Problem.Create(
        ProblemKinds.ResultNotFound,
        "The job has these results: " + string.Join(", ", record.Transforms.Select(transform => transform.Name)) + ".");

    private static Problem ResultUnavailable(JobState state) => state switch
    {
        JobState.Expired => Problem.Create(ProblemKinds.JobExpired),
        JobState.Cancelled => Problem.Create(ProblemKinds.JobCancelled),
        _ => Problem.Create(ProblemKinds.JobNotFinished) with { RetryAfter = NextPoll },
    };

    private async Task<ApiResponse> SendAsync(ApiRequest call, JobView view, JobResult result)
    {
        SetHeaders(call.Context.Response, view, result);
        if (ResultETag.Matches(call.Http.Headers.IfNoneMatch, result.Tag))
        {
            call.Context.Response.StatusCode = StatusCodes.Status304NotModified;
            return ApiResponse.Written;
        }
        var range = RequestedRange.Read(call.Http, result.Tag, result.Bytes);
        if (range.IsUnsatisfiable)
        {
            call.Context.Response.Headers.ContentRange = new ContentRangeHeaderValue(result.Bytes).ToString();
            call.Context.Response.Headers.Remove(HeaderNames.ETag);
            return Problem.Create(ProblemKinds.RangeNotSatisfiable);
        }
        return await SendAsync(call, result, range);
    }

    private async Task<ApiResponse> SendAsync(ApiRequest call, JobResult result, RequestedRange range)
    {
        var response = call.Context.Response;
        if (HttpMethods.IsHead(call.Http.Method))
        {
            range.SetContentHeaders(response, result.Format.MediaType(), result.Bytes);
            return ApiResponse.Written;
        }
        await using var found = await store.GetAsync(result.Key, range.Bytes, call.RequestAborted);
        if (found is null) return Problem.Create(ProblemKinds.JobExpired);
        range.SetContentHeaders(response, result.Format.MediaType(), result.Bytes);
        await body.CopyAsync(call.Context, call.Tenant, found);
        return ApiResponse.Written;
    }

    private void SetHeaders(HttpResponse response, JobView view, JobResult result)
    {
        response.Headers.ETag = result.Tag;
        response.Headers.AcceptRanges = "bytes";
        if (result.IsDamaged) response.Headers[ConvertEndpoint.DamagedHeader] = "true";
        if (result.Warnings.ToText() is { } warnings) response.Headers[ConvertEndpoint.WarningHeader] = warnings;
        response.Headers[ProblemWriter.JobHeader] = view.Record.Id.ToString();
        var left = JobResponse.FormatSeconds(view.Record.ExpiresAt - time.GetUtcNow());
        response.Headers.CacheControl = $"private, max-age={left}, immutable, no-transform";
    }
}
