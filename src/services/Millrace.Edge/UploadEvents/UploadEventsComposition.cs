using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Millrace.Core.Webhooks;
using Millrace.Edge.Preparation;

namespace Millrace.Edge.UploadEvents;

/// <summary>Adds the events and the prepared sizes of uploads to an edge.</summary>
internal static class UploadEventsComposition
{
    public static IServiceCollection AddUploadEvents(this IServiceCollection services)
    {
        services.TryAddSingleton<WebhookObjects>();
        services.AddSingleton<PreparedUrls>().AddSingleton<PreparationJobs>().AddSingleton<PreparedCache>();
        services.AddSingleton<Preparer>().AddSingleton<FollowUpReader>();
        services.AddSingleton<PendingUploads>().AddSingleton<UploadEventPublisher>().AddSingleton<UploadFinisher>();
        services.AddSingleton<UploadEventEraser>().AddSingleton<PendingUploadService>();
        services.AddHostedService(provider => provider.GetRequiredService<PendingUploadService>());
        return services;
    }
}
