using Microsoft.AspNetCore.Http;
using Millrace.Edge.Conversion;
using Millrace.Edge.Http.Problems;

namespace Millrace.Edge.Api.Requests;

/// <summary>Buffers a small JSON request body.</summary>
internal static class JsonBody
{
    /// <summary>The maximum body size in bytes, which fits 16 long transforms with a margin.</summary>
    public const int BytesMax = 128 * 1024;

    /// <summary>Reads the entire request body.</summary>
    /// <param name="body">The reader that translates read failures into errors.</param>
    /// <param name="cancellationToken">Signals the body timeout or a client disconnect.</param>
    /// <exception cref="OperationCanceledException">The client disconnected.</exception>
    public static async Task<(ReadOnlyMemory<byte> Text, Problem? Problem)> ReadAsync(
        HttpContext context, BodyReader body, CancellationToken cancellationToken)
    {
        if (context.Request.ContentLength > BytesMax) return (default, TooLong());
        var text = new MemoryStream();
        var block = new byte[8 * 1024];
        try
        {
            while (await context.Request.Body.ReadAsync(block, cancellationToken) is > 0 and var read)
            {
                if (text.Length + read > BytesMax) return (default, TooLong());
                text.Write(block, 0, read);
            }
            return (text.GetBuffer().AsMemory(0, (int)text.Length), null);
        }
        catch (IOException e)
        {
            return (default, body.ToProblem(context, e));
        }
        catch (OperationCanceledException) when (!context.RequestAborted.IsCancellationRequested)
        {
            return (default, body.CreateTimeoutProblem());
        }
    }

    private static Problem TooLong() => Problem.Create(
        ProblemKinds.TooManyBytes, FormattableString.Invariant($"At most {BytesMax} bytes of JSON are allowed.")) with
    {
        ClosesConnection = true,
    };
}
