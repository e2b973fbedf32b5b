using System.Globalization;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Millrace.Core.Identity;
using Millrace.Core.Jobs;
using Millrace.Edge.Api.Requests;
using Millrace.Edge.Http.Problems;
using Millrace.Imaging.Conversions;
using Millrace.Imaging.Formats;

namespace Millrace.Edge.Jobs;

/// <summary>Creates the API representation of jobs.</summary>
internal static class JobResponse
{
    /// <summary>The path of the jobs collection.</summary>
    public const string Path = "/v1/jobs";

    /// <summary>Returns the URL path of a job.</summary>
    /// <param name="root">The path base that a reverse proxy has removed from the request.</param>
    public static string GetUrl(PathString root, Guid id) => $"{root}{Path}/{id}";

    /// <summary>Returns the URL path of a result.</summary>
    public static string GetUrl(PathString root, JobRecord record, string name) => record.Transforms.Count == 1
        ? $"{GetUrl(root, record.Id)}/result"
        : $"{GetUrl(root, record.Id)}/result/{name}";

    public static ApiResponse From(ApiRequest call, JobView view, int status = StatusCodes.Status200OK) =>
        ApiResponse.Json(ToDto(Links.From(call.Context), view), status);

    public static ApiResponse From(ApiRequest call, JobPage page)
    {
        var links = Links.From(call.Context);
        return ApiResponse.Json(new JobListing([.. page.Jobs.Select(view => ToDto(links, view))], page.Next));
    }

    /// <summary>Converts a stored failure to the error that an interactive request would have returned.</summary>
    public static Problem ToProblem(JobFailure failure, JobView view) => ConversionProblems.Create(
        ProblemKinds.FromStoredFailure(failure.Failure), view.Record.Source.Header, failure.Reason);

    private static JobDto ToDto(Links links, JobView view)
    {
        var (record, header) = (view.Record, view.Record.Source.Header);
        var source = new JobImage
        {
            Type = header.Format.MediaType(),
            Bytes = record.Source.Bytes,
            Width = header.Width,
            Height = header.Height,
            Frames = header.HasUncountedFrames ? null : header.Frames,
            Sha256 = record.Source.ContentHash,
        };
        return new(
            record.Id.ToString(), view.State.Name(), GetUrl(links.Root, record.Id), record.AcceptedAt, record.ExpiresAt,
            source, [.. record.Transforms.Select(transform => ToEntry(links, view, transform))])
        {
            Region = links.Region?.Name,
            Url = links.ToAbsolute(GetUrl(default, record.Id)),
            StatusHref = GetUrl(links.Root, record.Id) + "/status",
            SourceName = record.SourceName,
            FinishedAt = view.Outcome?.FinishedAt,
            Attempts = view.Outcome?.Attempts,
            Webhook = record.Webhook,
        };
    }

    private static JobResultEntry ToEntry(Links links, JobView view, JobTransform transform)
    {
        var outcome = view.Outcome?.Transforms.FirstOrDefault(one => one.Name == transform.Name);
        var entry = new JobResultEntry(transform.Name, transform.Transform)
        {
            Problem = outcome?.Failure is { } failure ? new(ToProblem(failure, view), view.Record.Id.ToString()) : null,
        };
        if (outcome?.Result is not { } result) return entry;
        var hasFile = view.State.HasResults();
        return entry with
        {
            Href = hasFile ? GetUrl(links.Root, view.Record, transform.Name) : null,
            Url = hasFile ? links.ToAbsolute(GetUrl(default, view.Record, transform.Name)) : null,
            Type = result.Format.MediaType(),
            Bytes = result.Bytes,
            Width = result.Width,
            Height = result.Height,
            Frames = result.Frames,
            Damaged = result.IsDamaged ? true : null,
            Warnings = result.Warnings.ToText(),
            Sha256 = result.ContentHash,
            Etag = result.Tag,
        };
    }

    /// <summary>Formats a duration as whole seconds for a header value.</summary>
    public static string FormatSeconds(TimeSpan span) =>
        Math.Max(0, (long)span.TotalSeconds).ToString(CultureInfo.InvariantCulture);

    /// <summary>The prefixes of the relative and absolute URLs of a resource.</summary>
    /// <param name="Root">The path base that a reverse proxy has removed from the request.</param>
    /// <param name="Region">This edge's region, or null if it has no record and therefore no public URL.</param>
    private sealed record Links(PathString Root, Core.Identity.RegionInfo? Region)
    {
        public static Links From(HttpContext context)
        {
            var regions = context.RequestServices.GetRequiredService<IRegionDirectory>();
            return new(context.Request.PathBase, regions.Regions.FirstOrDefault(one => one.Name == regions.LocalName));
        }

        public string? ToAbsolute(string path) => Region is null ? null : JobRegions.GetUrl(Region, path);
    }
}
