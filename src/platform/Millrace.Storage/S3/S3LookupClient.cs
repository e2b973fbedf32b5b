using System.Net;
using Amazon.Runtime;
using Amazon.Runtime.Internal;
using Amazon.S3;

namespace Millrace.Storage.S3;

/// <summary>
/// Returns a 404 as a response with that status. The SDK would throw about 30 exceptions through its handlers, which
/// costs more than the request, and many lookups are expected to find nothing.
/// </summary>
internal sealed class S3LookupClient : AmazonS3Client
{
    public S3LookupClient(AmazonS3Config config)
        : base(config)
    {
    }

    public S3LookupClient(AWSCredentials credentials, AmazonS3Config config)
        : base(credentials, config)
    {
    }

    protected override void CustomizeRuntimePipeline(RuntimePipeline pipeline)
    {
        base.CustomizeRuntimePipeline(pipeline);
        pipeline.AddHandlerAfter<Unmarshaller>(new NotFoundHandler());
    }

    private sealed class NotFoundHandler : PipelineHandler
    {
        public override async Task<T> InvokeAsync<T>(IExecutionContext executionContext)
        {
            try
            {
                return await base.InvokeAsync<T>(executionContext);
            }
            catch (HttpErrorResponseException exception) when (exception.Response.StatusCode == HttpStatusCode.NotFound)
            {
                // The unmarshaller creates the result from this.
                executionContext.ResponseContext.HttpResponse = exception.Response;
                return null!;
            }
        }
    }
}
