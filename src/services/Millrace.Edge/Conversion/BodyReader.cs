using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Options;
using Millrace.Edge.Admission;
using Millrace.Edge.Http.Problems;
using Millrace.Edge.Http.Telemetry;
using Millrace.Edge.Http.Uploads;
using Millrace.Imaging.Formats;

namespace Millrace.Edge.Conversion;

/// <summary>The stage of a request in which its body comes, and all that can be wrong with that.</summary>
internal sealed class BodyReader(ImageLimits limits, EdgeMetrics metrics, IOptions<ConvertOptions> options)
{
    /// <summary>Reads a body to its end.</summary>
    /// <param name="context">Its body has not been read.</param>
    /// <param name="media">How the image comes.</param>
    /// <param name="admitted">The request's grant.</param>
    /// <param name="cancellationToken">
    /// The time for the body is over, the place was taken away, or the client has hung up.
    /// </param>
    /// <exception cref="OperationCanceledException">The client has hung up.</exception>
    public async Task<UploadReading> ReadAsync(
        HttpContext context, MediaKind media, Admitted admitted, CancellationToken cancellationToken)
    {
        using var span = EdgeActivities.Read();
        try
        {
            using var form = new UploadForm(admitted.Limits.BytesMax, admitted);
            var problem = media == MediaKind.Multipart
                ? await form.ReadPartsAsync(context.Request, cancellationToken)
                : await form.ReadRawAsync(context.Request, cancellationToken);
            var reading = problem is null ? form.Take() : new(null, problem);
            if (reading.Upload is { } upload) metrics.Read(upload.Source.Length + upload.Watermark.Length);
            return reading;
        }
        catch (IOException e)
        {
            // Kestrel throws its BadHttpRequestException or, for a chunk size beyond all bounds, a plain IOException.
            return new(null, Explain(context, e));
        }
        catch (OperationCanceledException) when (!context.RequestAborted.IsCancellationRequested)
        {
            return new(null, admitted.Reason(TooSlow()));
        }
    }

    /// <summary>The answer to a body that was not complete in its time.</summary>
    public Problem TooSlow()
    {
        var found = $"It was not complete after {options.Value.BodyTimeout.TotalSeconds:0.###} s.";
        return Problem.Of(ProblemKinds.BodyTooSlow, found) with { Closes = true };
    }

    /// <summary>The answer to a body that broke off, or broke HTTP's rules.</summary>
    public Problem Explain(HttpContext context, IOException e) => (e as BadHttpRequestException)?.StatusCode switch
    {
        StatusCodes.Status413PayloadTooLarge => HashedBuffer.TooManyBytes(limits.BytesMax),
        StatusCodes.Status408RequestTimeout => Problem.Of(ProblemKinds.BodyTooSlow) with { Closes = true },
        _ => Problem.Of(ProblemKinds.BadRequest, "The body ends early or is badly chunked.") with
        {
            Closes = true,
            // A body of known length can only end early. One in chunks may be broken by a client that is still there.
            IsUnheard = context.Request.ContentLength is not null || e is ConnectionResetException
                || context.RequestAborted.IsCancellationRequested,
        },
    };
}

/// <summary>An image sent by <c>curl -d</c>, which drops its line ends, or sends the file's name.</summary>
internal static class FormBody
{
    private const string Form = "application/x-www-form-urlencoded";
    private const string Hint = " If curl sent it with -d, which changes images, use --data-binary @FILE instead.";

    /// <summary>The problem, with what to do where the way that the image was sent is probably why.</summary>
    public static Problem? Explain(HttpRequest request, Problem? problem)
    {
        var isUnread = problem is { Kind: var kind }
            && (kind == ProblemKinds.Damaged || kind == ProblemKinds.UnsupportedFormat);
        var isForm = request.ContentType?.StartsWith(Form, StringComparison.OrdinalIgnoreCase) == true;
        return isUnread && isForm ? problem! with { Detail = problem.Detail + Hint } : problem;
    }
}
