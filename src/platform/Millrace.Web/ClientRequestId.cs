using System.Buffers;
using Microsoft.AspNetCore.Http;

namespace Millrace.Web;

/// <summary>The ID that a client or a proxy has given to a request. It is only echoed and logged.</summary>
public static class ClientRequestId
{
    public const string Header = "X-Request-ID";

    private const int LengthMax = 128;

    private static readonly SearchValues<char> Allowed =
        SearchValues.Create("ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_.:;=+/");

    /// <summary>Returns the ID, or null if the header is absent or its value is not a short token.</summary>
    public static string? Read(HttpRequest request)
    {
        if (request.Headers[Header] is not [{ Length: > 0 and <= LengthMax } id]) return null;
        return id.AsSpan().ContainsAnyExcept(Allowed) ? null : id;
    }

    /// <summary>Copies the request's ID to the response.</summary>
    internal static void Echo(HttpContext context)
    {
        if (Read(context.Request) is { } id) context.Response.Headers[Header] = id;
    }
}
