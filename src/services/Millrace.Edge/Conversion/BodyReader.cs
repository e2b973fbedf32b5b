using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Options;
using Millrace.Edge.Admission;
using Millrace.Edge.Http.Problems;
using Millrace.Edge.Http.Serving;
using Millrace.Edge.Http.Telemetry;
using Millrace.Edge.Http.Uploads;
using Millrace.Imaging.Formats;

namespace Millrace.Edge.Conversion;

/// <summary>Reads the request body and converts read failures to error responses.</summary>
internal sealed class BodyReader(ImageLimits limits, EdgeMetrics metrics, IOptions<ConvertOptions> options)
{
    /// <summary>Reads the complete request body into memory.</summary>
    /// <param name="admitted">The request's admission grant, which limits the buffered bytes.</param>
    /// <param name="cancellationToken">
    /// Canceled when the body timeout expires, the request is shed, or the client disconnects.
    /// </param>
    /// <param name="bytesMax">A limit on the size of the image, in addition to that of the admission grant.</param>
    /// <exception cref="OperationCanceledException">The client disconnected.</exception>
    public async Task<Result<Upload, Problem>> ReadAsync(
        HttpContext context, MediaKind media, AdmissionPermit admitted, CancellationToken cancellationToken,
        long bytesMax = long.MaxValue)
    {
        using var span = EdgeActivities.StartRead();
        try
        {
            using var form = new UploadReader(Math.Min(bytesMax, admitted.Limits.BytesMax), admitted);
            var problem = media == MediaKind.Multipart
                ? await form.ReadPartsAsync(context.Request, cancellationToken)
                : await form.ReadRawAsync(context.Request, cancellationToken);
            var reading = problem is null ? form.Take() : problem;
            if (reading.Value is { } upload) metrics.Read(upload.Source.Length + upload.Watermark.Length);
            return reading;
        }
        catch (IOException e)
        {
            // Kestrel throws BadHttpRequestException, or a plain IOException if a chunk size overflows.
            return ToProblem(context, e);
        }
        catch (OperationCanceledException) when (!context.RequestAborted.IsCancellationRequested)
        {
            return admitted.GetEffectiveError(CreateTimeoutProblem());
        }
    }

    /// <summary>Creates the error for a body that was not received before the timeout.</summary>
    public Problem CreateTimeoutProblem()
    {
        var found = $"The request body was not received within {options.Value.BodyTimeout.TotalSeconds:0.###} s.";
        return Problem.Create(ProblemKinds.BodyTooSlow, found) with { ClosesConnection = true };
    }

    /// <summary>Creates the error for a truncated or malformed request body. Aborts a reset connection.</summary>
    public Problem ToProblem(HttpContext context, IOException e)
    {
        context.AbortIfReset(e);
        return Describe(context, e);
    }

    private Problem Describe(HttpContext context, IOException e) => (e as BadHttpRequestException)?.StatusCode switch
    {
        StatusCodes.Status413PayloadTooLarge => HashedBuffer.TooManyBytes(limits.BytesMax),
        StatusCodes.Status408RequestTimeout =>
            Problem.Create(ProblemKinds.BodyTooSlow) with { ClosesConnection = true },
        _ => Problem.Create(
            ProblemKinds.BadRequest, "The request body is truncated or has invalid chunked encoding.") with
        {
            ClosesConnection = true,
            // With Content-Length, the only possible failure is truncation, which means that the client disconnected.
            // Invalid chunked encoding can come from a client that is still connected.
            IsClientDisconnected = context.Request.ContentLength is not null || e is ConnectionResetException
                || context.RequestAborted.IsCancellationRequested,
        },
    };
}

/// <summary>
/// Detects images that were probably sent with <c>curl -d</c>, which strips line breaks or sends the file name instead
/// of the content.
/// </summary>
internal static class CurlHint
{
    private const string Form = "application/x-www-form-urlencoded";
    private const string Hint =
        " If you sent the image with curl -d, use --data-binary @FILE instead, because -d corrupts binary data.";

    /// <summary>
    /// Appends a hint to the error if the image is unreadable and was sent with the form content type.
    /// </summary>
    public static Problem? Append(HttpRequest request, Problem? problem)
    {
        var isUnread = problem is { Kind: var kind }
            && (kind == ProblemKinds.Damaged || kind == ProblemKinds.UnsupportedFormat);
        var isForm = request.ContentType?.StartsWith(Form, StringComparison.OrdinalIgnoreCase) == true;
        return isUnread && isForm ? problem! with { Detail = problem.Detail + Hint } : problem;
    }
}
