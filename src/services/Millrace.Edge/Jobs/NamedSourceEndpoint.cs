using Microsoft.AspNetCore.Http;
using Millrace.Edge.Admission;
using Millrace.Edge.Api.Requests;
using Millrace.Edge.Conversion;
using Millrace.Edge.Http.Problems;
using Millrace.Edge.Http.Uploads;
using Millrace.Imaging.Formats.Video;

namespace Millrace.Edge.Jobs;

/// <summary>
/// Handles <c>GET /v1/sources:convert</c> and <c>GET /v1/sources:info</c>, whose query names a source as a job does.
/// </summary>
internal sealed class NamedSourceEndpoint(ConvertEndpoint convert, NamedSourceReader sources)
{
    public const string ConvertPath = "/v1/sources:convert";
    public const string InfoPath = "/v1/sources:info";
    public const string Parameter = "source";

    public Task ConvertAsync(HttpContext context) => HandleAsync(context, isInfo: false);

    public Task DescribeAsync(HttpContext context) => HandleAsync(context, isInfo: true);

    private Task HandleAsync(HttpContext context, bool isInfo)
    {
        if (context.Request.Query[Parameter] is not [{ Length: > 0 } source])
        {
            const string reason = "Name one image, as in source=original:///photo.jpg.";
            return ProblemWriter.WriteAsync(
                context, Problem.Create(ProblemKinds.BadParameter, reason) with { Parameter = Parameter });
        }
        var others = context.Request.QueryString.Value![1..].Split('&')
            .Where(pair => !pair.StartsWith(Parameter + "=", StringComparison.Ordinal));
        return convert.HandleAsync(context, isInfo, new NamedSource(
            string.Join('&', others),
            (call, permit, deadline) => ReadAsync(context, source, GetStills(call), permit, deadline)));
    }

    // Checksums need the whole file.
    private static VideoStill[] GetStills(ConversionContext call) =>
        call.Info is { Hashes.Count: > 0 } ? [] : [call.Info?.Still ?? call.Transform.Still];

    private async Task<Result<Upload, Problem>> ReadAsync(
        HttpContext context, string source, VideoStill[] stills, AdmissionPermit permit, RequestDeadline deadline)
    {
        try
        {
            return await sources.ReadAsync(context, source, permit, deadline, stills);
        }
        catch (Exception exception) when (ApiErrorHandler.IsStoreFailure(exception))
        {
            return OriginalProblems.FromLastingFailure(exception) ?? ApiErrorHandler.StoreUnavailable;
        }
    }
}
