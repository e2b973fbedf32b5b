using System.Globalization;
using System.Net.Http.Headers;
using Microsoft.AspNetCore.Http;

namespace Millrace.Edge.Jobs;

/// <summary>The parsed <c>Prefer</c> header (RFC 7240). Unrecognized preferences are ignored.</summary>
/// <param name="RespondAsync">Whether the client requests a job instead of a synchronous conversion.</param>
/// <param name="Wait">How long the client wants to wait for the outcome, or null if not specified.</param>
internal readonly record struct PreferHeader(bool RespondAsync, TimeSpan? Wait)
{
    /// <summary>The name of the response header that lists the applied preferences.</summary>
    public const string Applied = "Preference-Applied";

    private const int SecondsMax = 86_400;

    /// <summary>
    /// Parses all <c>Prefer</c> headers of a request. If a preference is repeated, the first value is used.
    /// </summary>
    public static PreferHeader Read(HttpRequest request)
    {
        var read = default(PreferHeader);
        foreach (var text in request.Headers.GetCommaSeparatedValues("Prefer"))
        {
            if (!NameValueWithParametersHeaderValue.TryParse(text, out var preference)) continue;
            if (preference.Name.Equals("respond-async", StringComparison.OrdinalIgnoreCase))
                read = read with { RespondAsync = true };
            if (preference.Name.Equals("wait", StringComparison.OrdinalIgnoreCase))
                read = read with { Wait = read.Wait ?? ParseSeconds(preference.Value) };
        }
        return read;
    }

    private static TimeSpan? ParseSeconds(string? text) =>
        int.TryParse(text?.Trim('"'), NumberStyles.None, CultureInfo.InvariantCulture, out var seconds)
            ? TimeSpan.FromSeconds(Math.Min(seconds, SecondsMax))
            : null;
}
