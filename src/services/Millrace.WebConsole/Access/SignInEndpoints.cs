using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Routing;
using Millrace.WebConsole.Api;
using Millrace.WebConsole.Layout;

namespace Millrace.WebConsole.Access;

/// <summary>The routes for signing in and out. The API verifies each credential and limits failed attempts.</summary>
internal sealed class SignInEndpoints(
    SessionFactory sessions, OidcSignIn oidc, EndedSessions ended, ConsoleEnvironment environment,
    ConsoleOptions options)
{
    private const int CredentialLengthMax = 32 * 1024;
    private const int FormBytesMax = 64 * 1024;

    private const string NotRecorded = "You are signed out in this browser, but the database is unavailable. If "
        + "someone may have copied your session, revoke your key or token.";

    private bool HasOidc => OidcSignIn.IsConfigured(environment, options);

    public void Map(IEndpointRouteBuilder routes)
    {
        var anonymous = routes.MapGroup("").AllowAnonymous();
        anonymous.MapGet(SiteMap.SignInPath,
            context => ShowAsync(context, 200, SignInNotices.GetText(context.Request.Query["notice"])));
        anonymous.MapPost(SiteMap.SignInPath, SignInAsync);
        anonymous.MapPost(SiteMap.SignOutPath, SignOutAsync);
        if (HasOidc) anonymous.MapGet(OidcSignIn.Path, oidc.BeginAsync);
    }

    private async Task SignInAsync(HttpContext context)
    {
        if (await ReadCredentialAsync(context) is not { } credential)
        {
            await ShowAsync(context, StatusCodes.Status400BadRequest, "Enter an API key or an operator token.");
            return;
        }
        try
        {
            var user = await sessions.CreateAsync(credential, context);
            await context.SignInAsync(user.ToPrincipal());
            Redirect(context, SiteMap.GetDestination(context.Request.Query["next"], user.Operator is not null));
        }
        catch (ApiException exception)
        {
            await ShowAsync(context, exception.IsUnavailable ? 503 : exception.Status, exception.Status switch
            {
                401 => "The key or token is not valid. It may have expired or been revoked.",
                429 => "There were too many failed attempts from your address. Wait a minute and try again.",
                _ => exception.Message,
            });
        }
    }

    private async Task SignOutAsync(HttpContext context)
    {
        await context.SignOutAsync();
        if (context.User is not Visitor { User: { } user } || await ended.AddAsync(user)) Redirect(context, "");
        else await ShowAsync(context, StatusCodes.Status503ServiceUnavailable, NotRecorded);
    }

    private static async Task<string?> ReadCredentialAsync(HttpContext context)
    {
        if (!context.Request.HasFormContentType) return null;
        if (context.Features.Get<IHttpMaxRequestBodySizeFeature>() is { IsReadOnly: false } limit)
            limit.MaxRequestBodySize = FormBytesMax;
        try
        {
            var text = (await context.Request.ReadFormAsync(context.RequestAborted))["credential"].ToString().Trim();
            return text.Length is > 0 and <= CredentialLengthMax && !text.AsSpan().ContainsAnyExceptInRange(' ', '~')
                ? text
                : null;
        }
        catch (Exception exception) when (exception is InvalidDataException or IOException)
        {
            return null;
        }
    }

    private static void Redirect(HttpContext context, string path)
    {
        context.Response.StatusCode = StatusCodes.Status303SeeOther;
        context.Response.Headers.Location = $"{context.Request.PathBase}/{path}";
    }

    private Task ShowAsync(HttpContext context, int status, string? notice) =>
        SignInPage.ShowAsync(context, status, notice, HasOidc, environment.IsOpen);
}
