using System.Text.Json;
using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Authentication.OpenIdConnect;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;
using Microsoft.IdentityModel.JsonWebTokens;
using Microsoft.IdentityModel.Protocols.OpenIdConnect;
using Millrace.Core.Http;
using Millrace.WebConsole.Api;
using Millrace.WebConsole.Layout;

namespace Millrace.WebConsole.Access;

/// <summary>
/// Signs an operator in with the authorization code flow and PKCE. Management decides which role the provider's token
/// grants.
/// </summary>
internal sealed partial class OidcSignIn(
    SessionFactory sessions, ConsoleEnvironment environment, ILogger<OidcSignIn> log) : OpenIdConnectEvents
{
    public const string Scheme = "oidc";
    public const string Path = SiteMap.SignInPath + "/oidc";

    private const int ReasonLengthMax = 500;
    private const string HttpsItem = "https";

    private static readonly string[] NameClaims = ["name", "preferred_username", "email"];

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
        if (environment.OidcAudience.Length > 0)
            oidc.AdditionalAuthorizationParameters["audience"] = environment.OidcAudience;
        foreach (var cookie in new[] { oidc.NonceCookie, oidc.CorrelationCookie })
            (cookie.SameSite, cookie.SecurePolicy) = (SameSiteMode.Lax, CookieSecurePolicy.SameAsRequest);
        oidc.EventsType = typeof(OidcSignIn);
    }

    /// <summary>Redirects the browser to the provider.</summary>
    public async Task BeginAsync(HttpContext context)
    {
        var destination = SiteMap.GetDestination(context.Request.Query["next"], isOperator: true);
        var properties = new AuthenticationProperties { RedirectUri = $"{context.Request.PathBase}/{destination}" };
        if (SecureCookies.IsHttpsPage(context)) properties.Items[HttpsItem] = "true";
        try
        {
            await context.ChallengeAsync(Scheme, properties);
        }
        catch (Exception exception) when (exception is InvalidOperationException or HttpRequestException
            or OpenIdConnectProtocolException or ArgumentException or OperationCanceledException)
        {
            // No callback will delete the cookies of this attempt, and repeated attempts would accumulate them.
            context.Response.Headers.SetCookie = default;
            await ReportAsync(context, exception);
        }
    }

    public override async Task TicketReceived(TicketReceivedContext context)
    {
        var (properties, http) = (context.Properties!, context.HttpContext);
        if (properties.Items.ContainsKey(HttpsItem)) SecureCookies.SetHttpsPage(http);
        var id = new JsonWebToken(properties.GetTokenValue("id_token"));
        try
        {
            var user = await IdentifyAsync(ListCredentials(id, properties.GetTokenValue("access_token") ?? ""), http);
            var name = NameClaims.Select(claim => id.Claims.FirstOrDefault(each => each.Type == claim)?.Value)
                .FirstOrDefault(value => value is not null);
            (context.Principal, context.Properties) = (user.WithDisplayName(name).ToPrincipal(), new());
        }
        catch (ApiException exception)
        {
            LogFailed(exception.Message);
            Fail(http, exception.Status is 401 or 403 ? ExplainMissingRole(id) : SignInNotices.ProviderFailed);
            context.HandleResponse();
        }
    }

    public override Task RemoteFailure(RemoteFailureContext context)
    {
        context.HandleResponse();
        return ReportAsync(context.HttpContext, context.Failure);
    }

    // A link cannot inject a reason, because the handler reads a callback's error only after it has checked the state.
    private Task ReportAsync(HttpContext context, Exception? failure)
    {
        LogFailed(failure?.Message.ReplaceLineEndings(" "));
        if (failure?.Data["error"] is not string code)
        {
            Fail(context, SignInNotices.ProviderFailed);
            return Task.CompletedTask;
        }
        // The handler substitutes this text for a missing description.
        var reason = failure.Data["error_description"] is string text and not "error_description is null"
            ? $"{text} ({code})"
            : code;
        var notice = "The identity provider rejected the sign-in: " + string.Concat(reason.Take(ReasonLengthMax));
        return SignInPage.ShowAsync(context, StatusCodes.Status403Forbidden, notice, hasOidc: true, environment.IsOpen);
    }

    // Above 200 groups, Entra ID replaces the groups claim with a reference to its own API.
    private static string ExplainMissingRole(JsonWebToken id) =>
        id.TryGetPayloadValue<JsonElement>("_claim_names", out var names) && names.ValueKind == JsonValueKind.Object
        && names.TryGetProperty("groups", out _)
            ? SignInNotices.GroupsOmitted
            : SignInNotices.RoleMissing;

    // An access token can look like a JWT and still be meant for the provider alone. The last credential makes
    // management ask the provider for the claims that the ID token lacks.
    private string[] ListCredentials(JsonWebToken id, string access) =>
        [.. IsForManagement(access) ? [access] : Array.Empty<string>(), id.EncodedToken, $"{id.EncodedToken}~{access}"];

    private bool IsForManagement(string access)
    {
        try
        {
            var token = new JsonWebToken(access);
            return token.Audiences.Contains(environment.OidcAudience) || (!token.Audiences.Any()
                && token.TryGetPayloadValue<string>("client_id", out var client) && client == environment.OidcAudience);
        }
        catch (ArgumentException)
        {
            return false;
        }
    }

    private async Task<ConsoleUser> IdentifyAsync(string[] credentials, HttpContext http)
    {
        try
        {
            return await sessions.CreateAsync(credentials[0], http);
        }
        catch (ApiException exception) when (exception.Status == 401 && credentials.Length > 1)
        {
            return await IdentifyAsync(credentials[1..], http);
        }
    }

    private static void Fail(HttpContext context, string notice) =>
        context.Response.Redirect($"{context.Request.PathBase}/{SiteMap.GetSignInUrl("", notice)}");

    [LoggerMessage(11001, LogLevel.Warning, "Single sign-on to the web console failed: {Reason}")]
    private partial void LogFailed(string? reason);
}
