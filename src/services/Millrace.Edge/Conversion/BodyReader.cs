using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Options;
using Millrace.Core.Objects;
using Millrace.Edge.Admission;
using Millrace.Edge.Http.Problems;
using Millrace.Edge.Http.Serving;
using Millrace.Edge.Http.Telemetry;
using Millrace.Edge.Http.Uploads;
using Millrace.Imaging.Conversions;
using Millrace.Imaging.Formats;

namespace Millrace.Edge.Conversion;

/// <summary>Reads the request body and converts read failures to error responses.</summary>
internal sealed class BodyReader(
    ImageLimits limits, EdgeMetrics metrics, IOptions<ConvertOptions> options, TimeProvider time)
{
    private static readonly TimeSpan SlowAfter = TimeSpan.FromSeconds(2);

    /// <summary>Reads the complete request body into memory, within a <see cref="BodyDeadline"/>.</summary>
    /// <param name="admitted">The request's admission grant, which limits the buffered bytes.</param>
    /// <param name="bytesMax">A limit on the size of the image, in addition to that of the admission grant.</param>
    /// <exception cref="OperationCanceledException">The client disconnected.</exception>
    public Task<Result<Upload, Problem>> ReadAsync(
        HttpContext context, MediaKind media, AdmissionPermit admitted, long bytesMax = long.MaxValue) =>
        ReadAsync(context, admitted, token => ReadUploadAsync(context.Request, media, admitted, bytesMax, token));

    /// <summary>Runs a function that reads the request body, within a <see cref="BodyDeadline"/>.</summary>
    /// <exception cref="OperationCanceledException">The client disconnected.</exception>
    public async Task<Result<T, Problem>> ReadAsync<T>(
        HttpContext context, AdmissionPermit admitted, Func<CancellationToken, Task<Result<T, Problem>>> read)
        where T : notnull
    {
        using var span = EdgeActivities.StartRead();
        // Admission has checked that the declared length fits. The client may never send that much.
        admitted.Shrink(HashedBuffer.InitialBytes);
        using var rejection = CancellationTokenSource.CreateLinkedTokenSource(admitted.Shed);
        using var slow = new CancellationTokenSource(SlowAfter, time);
        var upload = ReceiveAsync(context, admitted, read, rejection.Token);
        await ((Task)upload).WaitAsync(slow.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (upload.IsCompleted) return await upload;

        var entering = admitted.EnterSlowUpload();
        using var slowUpload = entering.Value;
        if (entering.IsSuccess) return await upload;
        await rejection.CancelAsync();
        var result = await upload;
        return result.IsSuccess ? result : entering.Error;
    }

    /// <summary>Starts the deadline for the body of a request.</summary>
    /// <param name="cancellationToken">Ends the deadline early.</param>
    public BodyDeadline StartDeadline(HttpContext context, CancellationToken cancellationToken) =>
        new(context, options.Value.BodyTimeout, time, cancellationToken);

    /// <summary>Creates the error for a body that has missed its deadline.</summary>
    public Problem CreateTimeoutProblem()
    {
        var found = $"The request body stalled for {options.Value.BodyTimeout.TotalSeconds:0.###} s, or arrived at "
            + $"less than {BodyDeadline.BytesPerSecondMin / 1000} KB per second.";
        return Problem.Create(ProblemKinds.BodyTooSlow, found) with { ClosesConnection = true };
    }

    /// <summary>Creates the error for a truncated or malformed request body. Aborts a reset connection.</summary>
    public Problem ToProblem(HttpContext context, IOException e)
    {
        context.AbortIfReset(e);
        return Describe(context, e);
    }

    private async Task<Result<Upload, Problem>> ReadUploadAsync(
        HttpRequest request, MediaKind media, AdmissionPermit admitted, long bytesMax,
        CancellationToken cancellationToken)
    {
        using var form = new UploadReader(Math.Min(bytesMax, admitted.Limits.BytesMax), admitted, media);
        var problem = media is MediaKind.Multipart or MediaKind.SingleFileForm
            ? await form.ReadPartsAsync(request, cancellationToken)
            : await form.ReadRawAsync(request, cancellationToken);
        var reading = problem is null ? form.Take() : problem;
        if (reading.Value is { } upload) metrics.Read(upload.Source.Length + upload.Watermark.Length);
        return reading;
    }

    private async Task<Result<T, Problem>> ReceiveAsync<T>(
        HttpContext context, AdmissionPermit admitted, Func<CancellationToken, Task<Result<T, Problem>>> read,
        CancellationToken cancellationToken)
        where T : notnull
    {
        using var deadline = StartDeadline(context, cancellationToken);
        try
        {
            return await read(deadline.Token);
        }
        catch (IOException e) when (e is not ObjectStoreException)
        {
            // Kestrel throws BadHttpRequestException, or a plain IOException if a chunk size overflows.
            return ToProblem(context, e);
        }
        catch (OperationCanceledException) when (!context.RequestAborted.IsCancellationRequested)
        {
            return admitted.GetEffectiveError(CreateTimeoutProblem());
        }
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
            && (kind == ProblemKinds.Damaged || kind == ProblemKinds.UnsupportedFormat)
            && !problem.Detail.EndsWith(ConversionOutcome.OmissionAdvice, StringComparison.Ordinal);
        var isForm = request.ContentType?.StartsWith(Form, StringComparison.OrdinalIgnoreCase) == true;
        return isUnread && isForm ? problem! with { Detail = problem.Detail + Hint } : problem;
    }
}
