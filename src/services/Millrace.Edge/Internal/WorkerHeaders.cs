using System.Globalization;
using Microsoft.AspNetCore.Http;
using Millrace.Core.WorkerProtocol;
using Millrace.Imaging.Conversions;

namespace Millrace.Edge.Internal;

/// <summary>Parses the route values and headers of worker requests.</summary>
internal static class WorkerHeaders
{
    private const string RouteId = "id";

    /// <summary>Returns the ID from the route, or null if it is invalid.</summary>
    public static Guid? GetRouteId(HttpContext context) => Read(context.Request.RouteValues[RouteId] as string);

    /// <summary>Returns the worker's instance ID, or null if the header is missing or invalid.</summary>
    public static Guid? GetWorkerId(HttpContext context) =>
        Read(context.Request.Headers[WorkerProtocolHttp.Worker].ToString());

    /// <summary>Returns whether the fetched ticket is a hedge, or null if the header is missing or invalid.</summary>
    public static bool? IsHedge(HttpContext context)
    {
        var text = context.Request.Headers[WorkerProtocolHttp.Attempt].ToString();
        var isHedge = text.EndsWith('h');
        var isNumber = int.TryParse(
            text.AsSpan(0, text.Length - (isHedge ? 1 : 0)), NumberStyles.None, CultureInfo.InvariantCulture, out _);
        return isNumber ? isHedge : null;
    }

    /// <summary>
    /// Returns the kernel time and the number of attempts, or null if the header is missing or invalid.
    /// </summary>
    public static ConversionTiming? GetTiming(HttpContext context)
    {
        var parts = context.Request.Headers[WorkerProtocolHttp.Converted].ToString().Split(',');
        return parts.Length == 2
            && long.TryParse(parts[0], NumberStyles.None, CultureInfo.InvariantCulture, out var microseconds)
            && microseconds <= TimeSpan.MaxValue.TotalMicroseconds / 2
            && int.TryParse(parts[1], NumberStyles.None, CultureInfo.InvariantCulture, out var attempts)
                ? new ConversionTiming(TimeSpan.Zero, TimeSpan.FromMicroseconds(microseconds), attempts)
                : null;
    }

    private static Guid? Read(string? text) => Guid.TryParseExact(text, "N", out var id) ? id : null;
}
