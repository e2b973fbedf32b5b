using Microsoft.AspNetCore.Http;
using Millrace.WebConsole.Api;

namespace Millrace.WebConsole.Access;

/// <summary>Creates the content of a session cookie, which must fit in a proxy's buffer for response headers.</summary>
internal sealed class SessionFactory(
    ApiGateway gateway, ConsoleEnvironment environment, ConsoleOptions options, TimeProvider time)
{
    /// <inheritdoc cref="ApiGateway.IdentifyAsync" path="/exception"/>
    public async Task<ConsoleUser> CreateAsync(string credential, HttpContext context)
    {
        var user = await gateway.IdentifyAsync(
            credential, time.GetUtcNow() + options.SessionLifetime, ClientInfo.From(context), context.RequestAborted);
        if (environment.ExchangeOidcToken is not { } exchange) return user;
        try
        {
            return user with { Credential = await exchange(credential, context.RequestAborted) };
        }
        catch (IOException exception)
        {
            throw new ApiException(StatusCodes.Status503ServiceUnavailable, null, exception.Message, exception);
        }
    }
}
