using System.Security.Claims;

namespace Millrace.WebConsole.Api;

/// <summary>
/// The sender of a request. It is a principal because that is the only part of a request that Blazor passes to a
/// circuit.
/// </summary>
/// <param name="user">The signed-in user, or null if there is none.</param>
internal sealed class Visitor(ConsoleUser? user, ClientInfo client) : ClaimsPrincipal(new ClaimsIdentity())
{
    public ConsoleUser? User { get; } = user;

    public ClientInfo Client { get; } = client;
}
