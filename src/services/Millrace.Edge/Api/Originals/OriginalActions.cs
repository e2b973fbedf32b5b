using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Options;
using Millrace.Edge.Api.Requests;
using Millrace.Edge.Conversion;

namespace Millrace.Edge.Api.Originals;

/// <summary>Reads the JSON body of a request about originals, runs its handler and writes any error.</summary>
internal sealed class OriginalActions(
    ApiErrorHandler errors, BodyReader body, IOptions<ConvertOptions> convert, TimeProvider time)
{
    public Task HandleAsync(HttpContext context, Func<ReadOnlyMemory<byte>, Task<Problem?>> handle) =>
        errors.HandleAsync(context, ApiCall.Originals, async _ =>
        {
            using var deadline = new RequestDeadline(
                convert.Value.BodyTimeout, time, context.RequestAborted, CancellationToken.None);
            var (text, unreadable) = await JsonBody.ReadAsync(context, body, deadline.Token);
            return unreadable ?? await handle(text);
        });
}
