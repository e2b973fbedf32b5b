using Microsoft.AspNetCore.Http;
using Millrace.Edge.Api.Requests;

namespace Millrace.Edge.Originals;

/// <summary>Reads the JSON body of a request about originals, runs its handler and writes any error.</summary>
internal sealed class OriginalActions(ApiErrorHandler errors, JsonBody body)
{
    public Task HandleAsync<T>(HttpContext context, Func<HttpContext, T, Task<Problem?>> handle)
        where T : ActionRequest => errors.HandleAsync(context, ApiCall.Originals, async _ =>
        {
            var text = await body.ReadAsync(context, CancellationToken.None);
            if (!text.IsSuccess) return text.Error;
            var request = ActionRequest.Parse<T>(text.Value);
            return request.IsSuccess ? await handle(context, request.Value) : request.Error;
        });
}
