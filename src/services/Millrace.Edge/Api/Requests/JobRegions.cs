using System.Security.Cryptography;
using System.Text;
using Microsoft.AspNetCore.Http;
using Millrace.Core.Identity;
using Millrace.Edge.Http.Problems;

namespace Millrace.Edge.Api.Requests;

/// <summary>
/// Finds the region of a job without contacting other regions. The last three bytes of a job ID are a hash of the
/// region's name. The ID remains a version 7 UUID that sorts by time, with 50 random bits.
/// </summary>
internal static class JobRegions
{
    private const int TagBytes = 3;
    private const int IdLength = 36;

    /// <summary>Replaces the last bytes of an ID with the tag of a region.</summary>
    public static Guid AddTag(Guid id, string region)
    {
        var bytes = id.ToByteArray(bigEndian: true);
        SHA256.HashData(Encoding.UTF8.GetBytes(region)).AsSpan(0, TagBytes).CopyTo(bytes.AsSpan(^TagBytes));
        return new Guid(bytes, bigEndian: true);
    }

    /// <summary>Returns the absolute URL of a path in a region.</summary>
    public static string GetUrl(RegionInfo region, string path) => region.PublicUrl.AbsoluteUri.TrimEnd('/') + path;

    /// <summary>
    /// Replaces the error for an unknown job with a redirect if another active region created the ID. Returns any other
    /// error unchanged.
    /// </summary>
    public static Problem Redirect(IRegionDirectory regions, HttpRequest request, Problem problem)
    {
        if (problem.Kind != ProblemKinds.JobNotFound && problem.Kind != ProblemKinds.DeliveryNotFound) return problem;
        if (ReadId(request) is not { } id || AddTag(id, regions.LocalName) == id) return problem;
        if (regions.Regions.FirstOrDefault(region => AddTag(id, region.Name) == id) is not { } owner) return problem;
        var url = GetUrl(owner, request.Path.Add(request.QueryString));
        return Problem.Create(ProblemKinds.JobInOtherRegion, $"The job is in the region {owner.Name}, at {url}.") with
        {
            Regions = [owner],
            Location = url,
        };
    }

    // The route value can end in an action, such as ":replay".
    private static Guid? ReadId(HttpRequest request) => request.RouteValues["id"] is string { Length: >= IdLength } text
        && Guid.TryParseExact(text.AsSpan(0, IdLength), "D", out var id)
            ? id
            : null;
}
