using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Authentication.OpenIdConnect;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;
using Millrace.Core.Http;
using Millrace.WebConsole.Api;
using Millrace.WebConsole.Layout;

namespace Millrace.WebConsole.Access;

/// <summary>
/// Signs an operator in with the authorization code flow and PKCE. The provider's token becomes the session's
/// credential, so management decides which role it grants.
/// </summary>
internal sealed partial class OidcSignIn(
    ApiGateway gateway, ConsoleOptions options, TimeProvider time, ILogger<OidcSignIn> log) : OpenIdConnectEvents
{
    public const string Scheme = "oidc";
    public const string Path = SiteMap.SignInPath + "/oidc";

    public static bool IsConfigured(ConsoleEnvironment environment, ConsoleOptions options) =>
        environment.OidcIssuer.Length > 0 && options.OidcClientId.Length > 0;

    public static void Configure(OpenIdConnectOptions oidc, ConsoleEnvironment environment, ConsoleOptions options)
    {
        oidc.Authority = environment.OidcIssuer;
        // Management accepts a plain HTTP issuer only on a loopback address.
        oidc.RequireHttpsMetadata = !new Uri(environment.OidcIssuer).IsLoopback;
        oidc.BackchannelTimeout = TimeSpan.FromSeconds(10);
        oidc.BackchannelHttpHandler = HttpHandlers.CreateExternal(handler => handler.AllowAutoRedirect = true);
        oidc.ClientId = options.OidcClientId;
        if (options.OidcClientSecretFile.Length > 0)
            oidc.ClientSecret = File.ReadAllText(options.OidcClientSecretFile).Trim();
        (oidc.ResponseType, oidc.ResponseMode, oidc.UsePkce, oidc.SaveTokens) = ("code", "query", true, true);
        oidc.CallbackPath = Path + "/callback";
        oidc.RemoteSignOutPath = oidc.SignedOutCallbackPath = PathString.Empty;
        oidc.Scope.Remove("profile");
        foreach (var scope in options.OidcScopes.Split(' ', StringSplitOptions.RemoveEmptyEntries))
            oidc.Scope.Add(scope);
        // Some providers, such as Auth0, issue a token for an API only if the request names it.
        oidc.AdditionalAuthorizationParameters["audience"] = environment.OidcAudience;
        foreach (var cookie in new[] { oidc.NonceCookie, oidc.CorrelationCookie })
            (cookie.SameSite, cookie.SecurePolicy) = (SameSiteMode.Lax, CookieSecurePolicy.SameAsRequest);
        oidc.EventsType = typeof(OidcSignIn);
    }

    /// <summary>Redirects the browser to the provider.</summary>
    public async Task BeginAsync(HttpContext context)
    {
        var destination = SiteMap.GetDestination(context.Request.Query["next"], isOperator: true);
        try
        {
            await context.ChallengeAsync(Scheme, new() { RedirectUri = $"{context.Request.PathBase}/{destination}" });
        }
        catch (Exception exception) when (exception is InvalidOperationException or HttpRequestException)
        {
            LogFailed(exception.Message);
            Fail(context, SignInNotices.ProviderFailed);
        }
    }

    public override async Task TicketReceived(TicketReceivedContext context)
    {
        var (properties, http) = (context.Properties!, context.HttpContext);
        // An opaque access token cannot be validated by management, but the ID token can.
        var token = properties.GetTokenValue("access_token") is { } access && access.AsSpan().Count('.') == 2
            ? access
            : properties.GetTokenValue("id_token") ?? "";
        try
        {
            var user = await gateway.IdentifyAsync(
                token, time.GetUtcNow() + options.SessionLifetime, ClientInfo.From(http), http.RequestAborted);
            (context.Principal, context.Properties) = (user.ToPrincipal(), new());
        }
        catch (ApiException exception)
        {
            LogFailed(exception.Message);
            Fail(http, exception.Status is 401 or 403 ? SignInNotices.RoleMissing : SignInNotices.ProviderFailed);
            context.HandleResponse();
        }
    }

    public override Task RemoteFailure(RemoteFailureContext context)
    {
        LogFailed(context.Failure?.Message.ReplaceLineEndings(" "));
        Fail(context.HttpContext, SignInNotices.ProviderFailed);
        context.HandleResponse();
        return Task.CompletedTask;
    }

    private static void Fail(HttpContext context, string notice) =>
        context.Response.Redirect($"{context.Request.PathBase}/{SiteMap.GetSignInUrl("", notice)}");

    [LoggerMessage(11001, LogLevel.Warning, "Single sign-on to the web console failed: {Reason}")]
    private partial void LogFailed(string? reason);
}
