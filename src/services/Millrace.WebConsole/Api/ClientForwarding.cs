using System.Net;
using System.Runtime.InteropServices;
using System.Security.Cryptography;
using Microsoft.AspNetCore.Http;

namespace Millrace.WebConsole.Api;

/// <summary>
/// Makes a call from the console to its own process look as if the browser had sent it. Otherwise, the API would count
/// the failed sign-ins of all users against the loopback address, and its links would name that address. The header
/// starts with a secret that never leaves the process, so clients cannot forge it.
/// </summary>
public static class ClientForwarding
{
    private const string Header = "Millrace-Console-Client";
    private static readonly string Secret = RandomNumberGenerator.GetHexString(32);

    /// <summary>Applies the header to a request. Returns false if the console did not send the request.</summary>
    public static bool TryApply(HttpContext context)
    {
        var request = context.Request;
        if (!request.Headers.TryGetValue(Header, out var value)) return false;
        request.Headers.Remove(Header);
        if (value.ToString().Split(' ') is not [var secret, var address, var scheme, var host, var prefix]
            || !CryptographicOperations.FixedTimeEquals(
                MemoryMarshal.AsBytes(secret.AsSpan()), MemoryMarshal.AsBytes(Secret.AsSpan())))
        {
            return false;
        }
        context.Connection.RemoteIpAddress = IPAddress.TryParse(address, out var parsed) ? parsed : null;
        request.Scheme = scheme;
        request.Host = new HostString(host);
        request.PathBase = prefix == "/" ? PathString.Empty : PathString.FromUriComponent(prefix);
        return true;
    }

    internal static void Add(HttpRequestMessage request, ClientInfo client) => request.Headers.TryAddWithoutValidation(
        Header, $"{Secret} {client.Address} {client.Scheme} {client.Host} {client.Prefix.PadLeft(1, '/')}");
}

/// <summary>The browser's address, and the URL by which it reaches the server.</summary>
/// <param name="Prefix">The percent-encoded path before <c>/console</c>, which is usually empty.</param>
internal sealed record ClientInfo(IPAddress? Address, string Scheme, string Host, string Prefix)
{
    public string ServerUrl => $"{Scheme}://{Host}{Prefix}";

    public static ClientInfo From(HttpContext context) => new(
        context.Connection.RemoteIpAddress, context.Request.Scheme, context.Request.Host.ToUriComponent(),
        context.Request.PathBase.ToUriComponent()[..^ConsoleHost.Path.Length]);
}
