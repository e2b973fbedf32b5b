using System.Buffers;
using System.IO.Pipelines;
using Microsoft.AspNetCore.Http;

namespace Millrace.Edge.Http.Serving;

/// <summary>
/// A request body whose reads can be canceled. After a token has canceled one of Kestrel's own reads of a body with a
/// Content-Length, Kestrel cannot drain the rest, and logs an error with a stack trace.
/// </summary>
internal sealed class CancelableBody(PipeReader reader) : SequentialReadStream
{
    /// <summary>Middleware that replaces the body.</summary>
    public static Task HandleAsync(HttpContext context, RequestDelegate next)
    {
        var request = context.Request;
        if (request.ContentLength > 0) request.Body = new CancelableBody(request.BodyReader);
        return next(context);
    }

    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        while (true)
        {
            cancellationToken.ThrowIfCancellationRequested();
            var result = await WaitForDataAsync(cancellationToken);
            var count = (int)Math.Min(buffer.Length, result.Buffer.Length);
            var taken = result.Buffer.Slice(0, count);
            taken.CopyTo(buffer.Span);
            reader.AdvanceTo(taken.End);
            if (count > 0 || result.IsCompleted || buffer.IsEmpty) return count;
        }
    }

    // CancelPendingRead throws if the client has disconnected, so it must not run in a callback of the token.
    private async Task<ReadResult> WaitForDataAsync(CancellationToken cancellationToken)
    {
        var reading = reader.ReadAsync(CancellationToken.None).AsTask();
        await ((Task)reading).WaitAsync(cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (!reading.IsCompleted) reader.CancelPendingRead();
        return await reading;
    }
}
