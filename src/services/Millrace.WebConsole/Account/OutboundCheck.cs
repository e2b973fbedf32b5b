using Millrace.Core.Outbound;
using Millrace.WebConsole.Api;

namespace Millrace.WebConsole.Account;

/// <summary>Tells the user before a URL is saved that the server will not send requests to it.</summary>
internal static class OutboundCheck
{
    /// <summary>Returns a sentence to add to the success message, or an empty string.</summary>
    /// <param name="typed">The URL as the user has typed it, in which a host name can start with <c>*.</c>.</param>
    /// <exception cref="ApiException">The server rejects the URL.</exception>
    public static string CheckOutbound(this ConsoleEnvironment environment, string typed)
    {
        var url = typed.Replace("://*.", "://any.", StringComparison.Ordinal);
        if (OutboundUrl.Check(url, environment.Outbound ?? new()).Error is not { } rejection) return "";

        // The settings of a region's edges are unknown here.
        if (environment.Outbound is null)
            return $" It works only if the operator has lifted this rule: {rejection.Message}";
        var advice = rejection.Kind == OutboundUrlError.Scheme ? " The operator can set Outbound:AllowHttp." : "";
        throw new ApiException(400, null, $"This server does not connect to {typed}. {rejection.Message}{advice}");
    }
}
