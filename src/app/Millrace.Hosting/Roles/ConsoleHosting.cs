using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Hosting.Server.Features;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.Options;
using Millrace.Configuration;
using Millrace.Core.Identity;
using Millrace.Edge.Api.OpenApi;
using Millrace.Edge.Internal;
using Millrace.Management;
using Millrace.Management.Operators;
using Millrace.Management.Store;
using Millrace.Outbound;
using Millrace.Web;
using Millrace.WebConsole;
using Millrace.WebConsole.Api;

namespace Millrace.Hosting.Roles;

/// <summary>Adds the web console to <c>millrace serve</c> and <c>millrace manage</c>.</summary>
internal static class ConsoleHosting
{
    /// <summary>Registers the console unless it is disabled.</summary>
    /// <param name="describe">Describes the process from its services, when the console is first requested.</param>
    public static void Add(WebApplicationBuilder builder, Func<IServiceProvider, ConsoleEnvironment> describe)
    {
        builder.Services.AddSettings<ConsoleOptions>().RequireFile<ConsoleOptions>(
            nameof(ConsoleOptions.OidcClientSecretFile), options => options.OidcClientSecretFile);
        // Any invalid value is reported later, together with the other settings errors.
        var setting = builder.Configuration[$"{ConsoleOptions.Section}:{nameof(ConsoleOptions.Enabled)}"];
        if (bool.TryParse(setting, out var isEnabled) && !isEnabled) return;
        builder.Services.AddSingleton(services => new ConsoleHost(
            services, () => describe(services), services.GetRequiredService<Draining>().Closing));
        builder.Services.AddSingleton(new HomePageLink(ConsoleHost.Path, "Web console"));
        // The console itself divides the connections into those of tenants and those of operators.
        builder.Services.AddOptions<KestrelServerOptions>().PostConfigure<IOptions<ConsoleOptions>>(
            (server, console) => server.Limits.MaxConcurrentUpgradedConnections = 2 * console.Value.ConnectionsMax);
    }

    public static void Use(WebApplication app) => app.Services.GetService<ConsoleHost>()?.Use(app);

    /// <summary>Lets another listener of this process recognize the browser behind the console's calls.</summary>
    public static void AcceptCalls(WebApplication app) => app.Use(next => context =>
    {
        ClientForwarding.TryApply(context);
        return next(context);
    });

    /// <summary>Returns the console's line of the startup message with a leading newline, if it is enabled.</summary>
    public static string BuildMessage(WebApplication app, string address) =>
        app.Services.GetService<ConsoleHost>() is null
            ? ""
            : $"\nweb console: {Loopback.ToLocalUrl(address)}{ConsoleHost.Path}";

    /// <summary>Describes a process that runs the management service.</summary>
    public static ConsoleEnvironment DescribeManagement(IServiceProvider management)
    {
        var oidc = management.GetRequiredService<IOptions<OidcOptions>>().Value;
        var listener = GetListener(management);
        return new()
        {
            Account = listener,
            Admin = listener,
            SecretPath = management.GetRequiredService<IOptions<StoreOptions>>().Value.SealFile,
            SignOuts = management.GetRequiredService<ISignOutLog>(),
            OidcIssuer = oidc.Issuer,
            OidcAudience = oidc.Audience,
            ExchangeOidcToken = management.ExchangeOidcTokenAsync,
        };
    }

    /// <summary>Describes a single server.</summary>
    /// <param name="management">The services of its management application, or null if it has no API keys.</param>
    public static ConsoleEnvironment DescribeServer(
        IServiceProvider edge, IServiceProvider? management, string operatorSecretPath) => management is not null
        ? DescribeManagement(management) with
        {
            Edge = GetListener(edge),
            Outbound = edge.GetRequiredService<IOptions<OutboundOptions>>().Value.ToRules(),
        }
        : new()
        {
            IsOpen = true,
            Edge = GetListener(edge),
            Account = GetListener(edge),
            Admin = new Uri(edge.GetRequiredService<InternalAddresses>().All.First()),
            SecretPath = operatorSecretPath,
        };

    private static Uri GetListener(IServiceProvider services) => new(Loopback.ToLocalUrl(
        services.GetRequiredService<IServer>().Features.Get<IServerAddressesFeature>()!.Addresses.First()));
}
