using Microsoft.AspNetCore.OpenApi;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.OpenApi;
using Millrace.Core.Webhooks;
using Millrace.Edge.Api.Webhooks;
using Millrace.Edge.Preparation;
using Millrace.Edge.Tasks;
using Millrace.Web.OpenApi;

namespace Millrace.Edge.UploadEvents;

/// <summary>Adds the events and the prepared sizes of uploads to an edge.</summary>
internal static class UploadEventsComposition
{
    public static IServiceCollection AddUploadEvents(this IServiceCollection services)
    {
        services.TryAddSingleton<WebhookObjects>();
        services.AddSingleton<PreparedUrls>().AddSingleton<PreparationJobs>().AddSingleton<PreparedCache>();
        services.AddSingleton<Preparer>().AddSingleton<FollowUpReader>();
        services.AddSingleton<PendingUploads>().AddSingleton<UploadEventPublisher>().AddSingleton<UploadEventEraser>();
        services.AddSingleton<ITaskHandler, UploadFinisher>();
        services.Configure<OpenApiOptions>("v1", options => options.AddDocumentTransformer(DescribeEventAsync));
        return services;
    }

    private static Task DescribeEventAsync(
        OpenApiDocument document, OpenApiDocumentTransformerContext context, CancellationToken cancellationToken)
    {
        const string id = "originalStored";
        document.Webhooks ??= new Dictionary<string, IOpenApiPathItem>();
        document.Webhooks[id] = WebhookPayloadDescription.Describe(
            id, "An upload is stored, and its sizes are prepared", "the upload's webhook",
            RecordSchemas.GetSchema(document, typeof(OriginalEventDto)));
        return Task.CompletedTask;
    }
}
