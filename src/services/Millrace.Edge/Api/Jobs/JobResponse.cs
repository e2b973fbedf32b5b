using System.Buffers;
using System.Globalization;
using System.Text.Encodings.Web;
using System.Text.Json;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Millrace.Core.Identity;
using Millrace.Core.Jobs;
using Millrace.Edge.Http.Problems;
using Millrace.Imaging.Conversions;
using Millrace.Imaging.Formats;

namespace Millrace.Edge.Api.Jobs;

/// <summary>Writes the API representation of jobs.</summary>
internal static class JobResponse
{
    /// <summary>The path of the jobs collection.</summary>
    public const string Path = "/v1/jobs";

    // The JSON is never embedded in HTML, so ampersands and quotes do not need Unicode escapes.
    private static readonly JsonWriterOptions WriterOptions =
        new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    /// <summary>Returns the URL path of a job.</summary>
    /// <param name="root">The path base that a reverse proxy has removed from the request.</param>
    public static string GetUrl(PathString root, Guid id) => $"{root}{Path}/{id}";

    /// <summary>Returns the URL path of a result.</summary>
    public static string GetUrl(PathString root, JobRecord record, string name) => record.Transforms.Count == 1
        ? $"{GetUrl(root, record.Id)}/result"
        : $"{GetUrl(root, record.Id)}/result/{name}";

    public static Task WriteAsync(HttpContext context, JobView view, int status) =>
        SendAsync(context, status, writer => Write(writer, Links.From(context), view));

    /// <summary>Writes a page of jobs.</summary>
    public static Task WriteAsync(HttpContext context, IReadOnlyList<JobView> views, string? next) =>
        SendAsync(context, StatusCodes.Status200OK, writer =>
        {
            writer.WriteStartObject();
            writer.WriteStartArray("jobs");
            var links = Links.From(context);
            foreach (var view in views) Write(writer, links, view);
            writer.WriteEndArray();
            writer.WriteString("next", next);
            writer.WriteEndObject();
        });

    /// <summary>Writes a JSON response that must not be cached.</summary>
    public static Task SendAsync(HttpContext context, int status, Action<Utf8JsonWriter> write)
    {
        var json = new ArrayBufferWriter<byte>(1024);
        using (var writer = new Utf8JsonWriter(json, WriterOptions)) write(writer);
        var response = context.Response;
        response.StatusCode = status;
        response.ContentType = "application/json";
        response.ContentLength = json.WrittenCount;
        response.Headers.CacheControl = "no-store";
        return HttpMethods.IsHead(context.Request.Method)
            ? Task.CompletedTask
            : response.Body.WriteAsync(json.WrittenMemory, context.RequestAborted).AsTask();
    }

    /// <summary>Converts a stored failure to the error that an interactive request would have returned.</summary>
    public static Problem ToProblem(JobFailure failure) =>
        Problem.Create(ProblemKinds.FromStoredFailure(failure.Failure), failure.Reason);

    private static void Write(Utf8JsonWriter writer, Links links, JobView view)
    {
        var (record, outcome) = (view.Record, view.Outcome);
        writer.WriteStartObject();
        writer.WriteString("id", record.Id);
        writer.WriteString("state", view.State.Name());
        if (links.Region is { } region) writer.WriteString("region", region.Name);
        links.Write(writer, GetUrl(default, record.Id));
        writer.WriteString("statusHref", GetUrl(links.Root, record.Id) + "/status");
        writer.WriteString("acceptedAt", record.AcceptedAt);
        writer.WriteString("expiresAt", record.ExpiresAt);
        if (outcome is not null)
        {
            writer.WriteString("finishedAt", outcome.FinishedAt);
            writer.WriteNumber("attempts", outcome.Attempts);
        }
        if (record.Webhook is not null) writer.WriteString("webhook", record.Webhook);
        WriteSource(writer, record.Source);
        writer.WriteStartArray("results");
        foreach (var transform in record.Transforms) Write(writer, links, view, transform);
        writer.WriteEndArray();
        writer.WriteEndObject();
    }

    private static void WriteSource(Utf8JsonWriter writer, JobSource source)
    {
        writer.WriteStartObject("source");
        writer.WriteString("type", source.Header.Format.MediaType());
        writer.WriteNumber("bytes", source.Bytes);
        writer.WriteNumber("width", source.Header.Width);
        writer.WriteNumber("height", source.Header.Height);
        writer.WriteNumber("frames", source.Header.Frames);
        writer.WriteString("sha256", source.ContentHash);
        writer.WriteEndObject();
    }

    private static void Write(Utf8JsonWriter writer, Links links, JobView view, JobTransform transform)
    {
        var made = view.Outcome?.Transforms.FirstOrDefault(one => one.Name == transform.Name);
        writer.WriteStartObject();
        writer.WriteString("name", transform.Name);
        writer.WriteString("transform", transform.Transform);
        if (made?.Result is { } result) Write(writer, links, view, transform, result);
        if (made?.Failure is { } failure)
        {
            writer.WritePropertyName("problem");
            ProblemWriter.Write(writer, ToProblem(failure), view.Record.Id.ToString());
        }
        writer.WriteEndObject();
    }

    private static void Write(
        Utf8JsonWriter writer, Links links, JobView view, JobTransform transform, JobResult result)
    {
        if (view.State.HasResults()) links.Write(writer, GetUrl(default, view.Record, transform.Name));
        writer.WriteString("type", result.Format.MediaType());
        writer.WriteNumber("bytes", result.Bytes);
        writer.WriteNumber("width", result.Width);
        writer.WriteNumber("height", result.Height);
        writer.WriteNumber("frames", result.Frames);
        if (result.IsDamaged) writer.WriteBoolean("damaged", true);
        if (result.Warnings.ToText() is { } warnings) writer.WriteString("warnings", warnings);
        writer.WriteString("sha256", result.ContentHash);
        writer.WriteString("etag", result.Tag);
    }

    /// <summary>Formats a duration as whole seconds for a header value.</summary>
    public static string FormatSeconds(TimeSpan span) =>
        Math.Max(0, (long)span.TotalSeconds).ToString(CultureInfo.InvariantCulture);

    /// <summary>Writes the relative and absolute URLs of a resource.</summary>
    /// <param name="Root">The path base that a reverse proxy has removed from the request.</param>
    /// <param name="Region">This edge's region, or null if it has no record and therefore no public URL.</param>
    private sealed record Links(PathString Root, Core.Identity.RegionInfo? Region)
    {
        public static Links From(HttpContext context)
        {
            var regions = context.RequestServices.GetRequiredService<IRegionDirectory>();
            return new(context.Request.PathBase, regions.Regions.FirstOrDefault(one => one.Name == regions.LocalName));
        }

        public void Write(Utf8JsonWriter writer, string path)
        {
            writer.WriteString("href", $"{Root}{path}");
            if (Region is not null) writer.WriteString("url", JobRegions.GetUrl(Region, path));
        }
    }
}
