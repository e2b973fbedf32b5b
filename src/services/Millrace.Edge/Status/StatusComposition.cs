using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Millrace.Configuration;

namespace Millrace.Edge.Status;

/// <summary>Registers the status reports to the management service.</summary>
public static class StatusComposition
{
    /// <summary>
    /// Reports the edge's status periodically. Requires a <see cref="Core.Status.IStatusReceiver"/>, API keys and
    /// <see cref="Dispatch.DispatchComposition.AddEdgeDispatch"/>. Call this after adding the queue, so that the
    /// reports stop first. Options are read from the <c>Edge:Status</c> section.
    /// </summary>
    public static IServiceCollection AddEdgeStatusReports(this IServiceCollection services)
    {
        services.AddSettings<StatusOptions>();
        services.AddSingleton<TrafficWindow>().AddSingleton<TrafficRecorder>().AddSingleton<EdgeReportFactory>();
        return services.AddHostedService<StatusReporter>();
    }

    /// <summary>Adds the middleware that records responses, if reports are enabled.</summary>
    internal static void Use(WebApplication app)
    {
        if (app.Services.GetService<TrafficRecorder>() is { } recorder)
            app.Use(next => context => recorder.HandleAsync(context, next));
    }
}
