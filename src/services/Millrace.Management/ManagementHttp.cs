using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Options;
using Millrace.Management.Callers;
using Millrace.Management.Edges;
using Millrace.Management.OpenApi;
using Millrace.Management.Operators;
using Millrace.Management.Responses;
using Millrace.Management.Routes;
using Millrace.Management.Serving;
using Millrace.Management.Store;

namespace Millrace.Management;

/// <summary>
/// Puts management into a web host of its own: <see cref="AddManagementHttp"/> before it is built,
/// <see cref="MapManagement"/> after.
/// </summary>
public static class ManagementHttp
{
    private const string Section = "Management:";

    /// <summary>
    /// Adds all that listens; the database and what is done with it stand beside it. Options come from the sections
    /// <c>Management:Callers</c>, <c>:Oidc</c> and <c>:Serving</c>.
    /// </summary>
    /// <param name="services">The host's.</param>
    /// <param name="seed">For counts by address; not to be known outside.</param>
    public static IServiceCollection AddManagementHttp(this IServiceCollection services, int seed)
    {
        services.TryAddSingleton(TimeProvider.System);
        AddOptions<CallerOptions, CallerOptionsValidator>(services, "Callers");
        AddOptions<OidcOptions, OidcOptionsValidator>(services, "Oidc");
        AddOptions<ServingOptions, ServingOptionsValidator>(services, "Serving");
        services.AddSingleton<IValidateOptions<CallerOptions>, CallerFiles>();
        services.AddSingleton<IValidateOptions<OidcOptions>, OidcPlaces>();
        AddCallers(services, seed);
        services.AddSingleton<FeedEndpoints>();
        services.AddWebDefaults<ServingOptions>(
            new ProblemWriter(ProblemKinds.OfStatus), serving => new(serving.DrainDelay, serving.StopTimeout));
        services.AddSingleton<HealthEndpoints>();
        services.AddSingleton<Api>();
        services.AddSingleton<IConfigureOptions<KestrelServerOptions>, KestrelLimits>();
        return services;
    }

    /// <summary>Maps every address of management, what guards them and the treatment of errors.</summary>
    public static WebApplication MapManagement(this WebApplication app)
    {
        var gate = app.Services.GetRequiredService<CallerGate>();
        app.Use(next => context =>
        {
            context.Response.Headers.CacheControl = "no-store";
            return next(context);
        });
        app.UseWebDefaults(new AnswerClassifier(), DescriptionRoutes.PagePath);
        app.Use(next => context => gate.HandleAsync(context, next));
        var routes = new RouteTable(app);
        app.Services.GetRequiredService<FeedEndpoints>().Map(routes);
        app.Services.GetRequiredService<Api>().Map(routes);
        app.Services.GetRequiredService<HealthEndpoints>().Map(routes);
        DescriptionRoutes.Map(routes);
        return app;
    }

    /// <summary>
    /// Has the first owner's token made when there is none; <see cref="FirstOperator.Token"/> then has it, to be shown.
    /// Add it after the database.
    /// </summary>
    public static IServiceCollection AddFirstOperator(this IServiceCollection services) =>
        services.AddHostedService(provider => provider.GetRequiredService<FirstOperator>());

    /// <summary>
    /// Maps what tenants do with their own key, <c>/v1/account</c>, into another host: the public one of a server that
    /// has management in the same process.
    /// </summary>
    /// <param name="app">The public host.</param>
    /// <param name="management">Of the host that has management.</param>
    public static WebApplication MapAccount(this WebApplication app, IServiceProvider management)
    {
        var gate = management.GetRequiredService<CallerGate>();
        app.Use(next => context => gate.HandleAsync(context, next));
        var routes = new RouteTable(app);
        management.GetRequiredService<Api>().MapOwn(routes);
        DescriptionRoutes.MapDocument(routes, DescriptionRoutes.AccountPath);
        return app;
    }

    /// <summary>Opens the database without serving, for what is done to it alone.</summary>
    /// <exception cref="ManagementStoreException">It cannot be reached or written.</exception>
    public static Task OpenManagementStoreAsync(this IServiceProvider services, CancellationToken cancellationToken) =>
        services.GetRequiredService<StoreOpening>().RunAsync(cancellationToken);

    private static void AddCallers(IServiceCollection services, int seed)
    {
        services.AddSingleton(provider =>
        {
            var callers = provider.GetRequiredService<IOptions<CallerOptions>>().Value;
            var time = provider.GetRequiredService<TimeProvider>();
            return new WrongKeys(callers.WrongPerMinute, callers.WrongAtOnce, seed, time);
        });
        services.AddSingleton(provider => new OperatorTokens(
            provider.GetRequiredService<ChangeLog>(), provider.GetRequiredService<DatabaseConnector>()));
        services.AddSingleton<FirstOperator>();
        services.AddSingleton<OidcOperators>();
        services.AddSingleton<OperatorCallers>();
        services.AddSingleton<TenantCallers>();
        services.AddSingleton<ClusterCallers>();
        services.AddSingleton<DatabaseUnavailable>();
        services.AddSingleton<CallerGate>();
    }

    private static void AddOptions<TOptions, TValidator>(IServiceCollection services, string section)
        where TOptions : class
        where TValidator : class, IValidateOptions<TOptions>
    {
        services.AddOptions<TOptions>().BindConfiguration(Section + section).ValidateOnStart();
        services.AddSingleton<IValidateOptions<TOptions>, TValidator>();
    }
}
