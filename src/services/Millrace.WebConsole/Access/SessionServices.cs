using Microsoft.AspNetCore.Authentication.Cookies;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Millrace.WebConsole.Api;

namespace Millrace.WebConsole.Access;

/// <summary>Registers the session cookie and the ways to sign in.</summary>
internal static class SessionServices
{
    public static void AddSessions(
        this IServiceCollection services, ConsoleEnvironment environment, ConsoleOptions options)
    {
        var keys = new SharedKeyRepository(File.ReadLines(environment.SecretPath).First().Trim());
        services.AddDataProtection().SetApplicationName("Millrace").DisableAutomaticKeyGeneration()
            .AddKeyManagementOptions(management => management.XmlRepository = keys);
        // Cookies are not separated by port, so two installations on one host need different names.
        var suffix = keys.KeyId.ToString("N")[..8];
        services.AddAntiforgery(antiforgery =>
        {
            antiforgery.Cookie.Name = "millrace-antiforgery-" + suffix;
            antiforgery.Cookie.SecurePolicy = CookieSecurePolicy.SameAsRequest;
        });
        var authentication = services.AddAuthentication(CookieAuthenticationDefaults.AuthenticationScheme)
            .AddCookie(session =>
            {
                session.Cookie.Name = "millrace-session-" + suffix;
                // A strict cookie would be missing after the redirect from an OIDC provider.
                session.Cookie.SameSite = SameSiteMode.Lax;
                session.ExpireTimeSpan = options.SessionLifetime;
                session.SlidingExpiration = false;
                session.Events.OnValidatePrincipal = RejectIfEndedAsync;
            });
        services.AddSingleton<SignInEndpoints>().AddSingleton<OidcSignIn>().AddSingleton<EndedSessions>();
        services.AddSingleton<SessionFactory>();
        if (!OidcSignIn.IsConfigured(environment, options)) return;
        authentication.AddOpenIdConnect(OidcSignIn.Scheme, oidc => OidcSignIn.Configure(oidc, environment, options));
    }

    private static async Task RejectIfEndedAsync(CookieValidatePrincipalContext context)
    {
        var ended = context.HttpContext.RequestServices.GetRequiredService<EndedSessions>();
        if (ConsoleUser.From(context.Principal!) is { } user && await ended.ContainsAsync(user))
            context.RejectPrincipal();
    }
}
