using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Millrace.Edge.Admission;
using Millrace.Edge.Http.Health;
using Millrace.Edge.Http.Problems;
using Millrace.Edge.Http.Telemetry;
using Millrace.Edge.Http.Uploads;
using Millrace.Imaging.Conversions;
using Millrace.Imaging.Formats;
using Millrace.Imaging.KernelProtocol;

namespace Millrace.Edge.Conversion;

/// <summary>
/// Converts a buffered image for an admitted request. All synchronous endpoints reach the kernels through this class.
/// </summary>
internal sealed partial class ConversionStage(
    IConverter converter, OutputFormatCheck written, AdmissionGate gate, ConversionProgress progress,
    IOptions<ConvertOptions> options, ILogger<ConversionStage> log)
{
    private readonly ConvertOptions _options = options.Value;

    /// <summary>
    /// Converts the image, or inspects it if <see cref="ConversionContext.Info"/> is set. Returns the result or an
    /// error.
    /// </summary>
    /// <param name="call">The request, with a resolved transform.</param>
    /// <param name="upload">
    /// The image data. The buffers are abandoned instead of pooled if a worker could still read them after this method
    /// returns.
    /// </param>
    /// <param name="admitted">The request's admission slot.</param>
    /// <param name="aborted">Canceled when no client is waiting for the result.</param>
    /// <param name="cancellationToken">Canceled when the request is aborted, is shed, or times out.</param>
    /// <exception cref="OperationCanceledException">No client is waiting for the result.</exception>
    public async Task<ConversionStageResult> RunAsync(
        ConversionContext call, Upload upload, AdmissionPermit admitted, CancellationToken aborted,
        CancellationToken cancellationToken)
    {
        if (call.Info is null && written.Check(call) is { } unwritten) return new(unwritten);
        var outcome = await ConvertAsync(call, upload, aborted, cancellationToken);
        outcome = outcome.LimitBytes(call.ResultBytesMax);

        // The duration of a hung or retried conversion does not predict how long other requests will wait.
        if (outcome.Timing.Attempts == 1) admitted.Converted = outcome.Timing.Converted;
        if (admitted.Pin() is { } shed)
        {
            outcome.Image?.Dispose();
            return new(shed, outcome.Timing);
        }
        if (outcome.Image is null) return new(ToProblem(call, outcome), outcome.Timing);
        return new(outcome.Image, outcome.Timing);
    }

    private async Task<ConversionOutcome> ConvertAsync(
        ConversionContext call, Upload upload, CancellationToken aborted, CancellationToken cancellationToken)
    {
        using var span = EdgeActivities.StartConvert();
        ConversionOutcome? outcome = null;
        progress.Begin();
        try
        {
            outcome = await converter.ConvertAsync(CreateOrder(call, upload), cancellationToken);
            span?.SetTag(EdgeActivities.WorkerTag, outcome.Timing.Worker);
            return outcome;
        }
        catch (OperationCanceledException) when (!aborted.IsCancellationRequested)
        {
            return ConversionOutcome.From(ConversionFailure.QueueDeadline,
                $"The conversion did not finish within {_options.RequestTimeout.TotalSeconds:0.###} s.");
        }
        finally
        {
            // An unfinished conversion may still be reading the buffers, so they must not return to the pool.
            if (outcome is null) upload.Abandon();
            progress.End(outcome?.Image is not null, outcome?.Timing.Attempts > 0);
        }
    }

    private ConversionOrder CreateOrder(ConversionContext call, Upload upload) => new()
    {
        Id = Guid.Parse(call.RequestId),
        Tenant = call.Tenant,
        Request = call.Info is { } info
            ? ConversionRequest.CreateInspection(upload.Source, info.ToRequest())
            : new ConversionRequest(upload.Source, call.Transform, upload.Watermark),
        ContentHash = System.Convert.ToHexStringLower(upload.SourceHash),
        Header = call.Header!,
        Remaining = _options.RequestTimeout,
        Trace = EdgeActivities.GetTraceParent(call.TraceParent),
        KeepSource = upload.Abandon,
    };

    private Problem ToProblem(ConversionContext call, ConversionOutcome outcome)
    {
        var failure = outcome.Failure!.Value;
        var kind = ProblemKinds.FromFailure(failure);
        if (failure.Kind() == FailureKind.Death) LogKernelDied(kind.Code, call.RequestId);
        var problem = ConversionProblems.Create(kind, call.Header, outcome.Reason);
        return kind.Status == StatusCodes.Status503ServiceUnavailable
            ? problem with
            {
                RetryAfter = outcome.RetryAfter ?? gate.RetryAfter(),
                ClosesConnection = failure == ConversionFailure.Stopping,
            }
            : problem;
    }

    [LoggerMessage(3012, LogLevel.Warning, "A kernel crashed or was killed during request {Job}: {Code}.")]
    private partial void LogKernelDied(string code, string job);
}

/// <summary>The result of the conversion stage.</summary>
/// <param name="Image">The image, which the caller must dispose, or an error.</param>
/// <param name="Timing">The time spent, also by a conversion that failed.</param>
internal readonly record struct ConversionStageResult(
    Result<ConvertedImage, Problem> Image, ConversionTiming Timing = default);

/// <summary>Rejects an output format that some workers cannot encode, before the image is dispatched.</summary>
/// <param name="workers">The worker builds. If null, the check is left to the workers.</param>
internal sealed class OutputFormatCheck(IWorkerBuilds? workers = null)
{
    /// <summary>
    /// Returns an error if the output format of the resolved transform is unsupported, or null otherwise.
    /// </summary>
    public Problem? Check(ConversionContext call)
    {
        var format = call.Transform.GetOutputFormat(call.Header!.Format);
        if (workers is null || KernelBuild.CanWrite(workers.Builds, format)) return null;
        var written = KernelBuild.GetOutputFormats(workers.Builds).Select(ImageFormats.Name);
        return new Problem(ProblemKinds.BadParameter, KernelBuild.GetMissingEncoderMessage(format))
        {
            Parameter = "format",
            Allowed = string.Join(", ", written),
        };
    }
}
