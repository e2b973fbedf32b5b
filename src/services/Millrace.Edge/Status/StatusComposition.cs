using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Millrace.Configuration;

namespace Millrace.Edge.Status;

/// <summary>Registers the services that provide the region overview.</summary>
public static class StatusComposition
{
    /// <summary>
    /// Reports the edge's status periodically. Requires a <see cref="Core.Status.IStatusReceiver"/>, API keys and
    /// <see cref="Dispatch.DispatchComposition.AddEdgeDispatch"/>. Call this after adding the queue, so that the
    /// reports stop first. Options are read from the <c>Edge:Status</c> section.
    /// </summary>
    public static IServiceCollection AddEdgeStatusReports(this IServiceCollection services) =>
        AddReportFactory(services).AddHostedService<StatusReporter>();

    /// <summary>
    /// Serves the overview and the quarantined images on the internal listener, for a single server that has no
    /// management service.
    /// </summary>
    public static IServiceCollection AddEdgeLocalOverview(this IServiceCollection services) =>
        AddReportFactory(services).AddSingleton<LocalOverviewEndpoints>();

    /// <summary>Adds the middleware that records responses, if the overview needs them.</summary>
    internal static void Use(WebApplication app)
    {
        if (app.Services.GetService<TrafficRecorder>() is { } recorder)
            app.Use(next => context => recorder.HandleAsync(context, next));
    }

    private static IServiceCollection AddReportFactory(IServiceCollection services)
    {
        services.AddSettings<StatusOptions>();
        return services.AddSingleton<TrafficWindow>().AddSingleton<TrafficRecorder>().AddSingleton<EdgeReportFactory>();
    }
}
