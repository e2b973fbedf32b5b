using System.Text.Json.Serialization.Metadata;
using Microsoft.AspNetCore.Http;
using Millrace.Edge.Conversion;
using Millrace.Edge.Http.Problems;

namespace Millrace.Edge.Api.Requests;

/// <summary>Reads a JSON request body within the edge's limits.</summary>
internal sealed class JsonBody(BodyReader body)
{
    // This fits 16 long transforms with a margin.
    public const int BytesMax = 128 * 1024;

    public static JsonBodyReader Reader { get; } = new(BytesMax, ProblemKinds.TooManyBytes, ProblemKinds.BadParameter);

    /// <summary>Returns a handler that reads and parses the body for <paramref name="handle"/>.</summary>
    public ApiHandler Bind<T>(Func<byte[], Result<T, Problem>> parse, ApiHandler<T> handle)
        where T : notnull => async call =>
        {
            var text = await ReadAsync(call.Context, CancellationToken.None);
            if (!text.IsSuccess) return text.Error;
            var parsed = parse(text.Value);
            return parsed.IsSuccess ? await handle(call, parsed.Value) : parsed.Error;
        };

    public ApiHandler Bind<T>(JsonTypeInfo<T> type, ApiHandler<T> handle)
        where T : notnull => Bind(text => Reader.Parse(text, type), handle);

    /// <summary>Reads the entire request body.</summary>
    /// <param name="cancellationToken">Ends the read before the body timeout, and with the same error.</param>
    /// <exception cref="OperationCanceledException">The client disconnected.</exception>
    public async Task<Result<byte[], Problem>> ReadAsync(HttpContext context, CancellationToken cancellationToken)
    {
        using var deadline = body.StartDeadline(context, cancellationToken);
        try
        {
            return await Reader.ReadAsync(context.Request, deadline.Token);
        }
        catch (IOException e)
        {
            return body.ToProblem(context, e);
        }
        catch (OperationCanceledException) when (!context.RequestAborted.IsCancellationRequested)
        {
            return body.CreateTimeoutProblem();
        }
    }
}
