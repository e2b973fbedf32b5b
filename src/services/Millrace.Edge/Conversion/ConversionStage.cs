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
/// The stage in which an image that is in memory and has its place is converted: the one way to kernels for whoever
/// waits for a result, whatever address it was asked at.
/// </summary>
internal sealed partial class ConversionStage(
    IConverter converter, WrittenFormats written, AdmissionGate gate, ConversionProgress progress,
    IOptions<ConvertOptions> options, ILogger<ConversionStage> log)
{
    private readonly ConvertOptions _options = options.Value;

    /// <summary>Converts; or says why there is no image.</summary>
    /// <param name="call">Its transform is resolved; told where the time went.</param>
    /// <param name="upload">The bytes; given up when somebody may read them beyond the end of this.</param>
    /// <param name="admitted">The request's place.</param>
    /// <param name="aborted">Cancelled when nobody waits any more.</param>
    /// <param name="cancellationToken">That, the place was taken away, or the time is over.</param>
    /// <exception cref="OperationCanceledException">Nobody waits any more.</exception>
    public async Task<ConversionEnd> RunAsync(
        ConvertCall call, Upload upload, Admitted admitted, CancellationToken aborted,
        CancellationToken cancellationToken)
    {
        if (written.Check(call) is { } unwritten) return new(null, unwritten);
        var outcome = await ConvertAsync(call, upload, aborted, cancellationToken);
        admitted.Converted = call.Timing.Converted;
        if (admitted.Settle() is { } shed)
        {
            outcome.Image?.Dispose();
            return new(null, shed);
        }
        return outcome.Image is { } image ? new(image, null) : new(null, Explain(call, outcome));
    }

    private async Task<ConversionOutcome> ConvertAsync(
        ConvertCall call, Upload upload, CancellationToken aborted, CancellationToken cancellationToken)
    {
        using var span = EdgeActivities.Convert();
        ConversionOutcome? outcome = null;
        progress.Begin();
        try
        {
            outcome = await converter.ConvertAsync(OrderOf(call, upload), cancellationToken);
            return outcome;
        }
        catch (OperationCanceledException) when (!aborted.IsCancellationRequested)
        {
            return ConversionOutcome.Of(ConversionFailure.QueueDeadline,
                $"There was no result after {_options.RequestTimeout.TotalSeconds:0.###} s.");
        }
        finally
        {
            // A conversion that did not come back may still be reading the bytes.
            if (outcome is null) upload.Abandon();
            call.Timing = outcome?.Timing ?? default;
            progress.End(outcome?.Image is not null, call.Timing.Attempts > 0);
        }
    }

    private ConversionOrder OrderOf(ConvertCall call, Upload upload) => new()
    {
        Id = Guid.Parse(call.Job),
        Tenant = call.Tenant,
        Request = new ConversionRequest(upload.Source, call.Transform, upload.Watermark),
        ContentHash = System.Convert.ToHexStringLower(upload.SourceHash),
        Header = call.Header!,
        Remaining = _options.RequestTimeout,
        Trace = EdgeActivities.TraceOf(call.TraceParent),
        KeepSource = upload.Abandon,
    };

    private Problem Explain(ConvertCall call, ConversionOutcome outcome)
    {
        var failure = outcome.Failure!.Value;
        var kind = ProblemKinds.Of(failure);
        if (failure.Kind() == FailureKind.Death) LogKernelDied(kind.Code, call.Job);
        var problem = Problem.Of(kind, outcome.Reason);
        return kind.Status == StatusCodes.Status503ServiceUnavailable
            ? problem with { RetryAfter = gate.RetryAfter(), Closes = failure == ConversionFailure.Stopping }
            : problem;
    }

    [LoggerMessage(3012, LogLevel.Warning, "A kernel died: {Code}, job {Job}.")]
    private partial void LogKernelDied(string code, string job);
}

/// <summary>How the stage ended: exactly one of the two is not null.</summary>
/// <param name="Image">The result; the receiver disposes it.</param>
/// <param name="Problem">Why there is none.</param>
internal readonly record struct ConversionEnd(ConvertedImage? Image, Problem? Problem);

/// <summary>Refuses a format that not all workers write, before one of them has the image.</summary>
/// <param name="workers">Null: nobody knows what they write, and they refuse it themselves.</param>
internal sealed class WrittenFormats(IWorkerBuilds? workers = null)
{
    /// <summary>Why there is no result; null where its format is written.</summary>
    /// <param name="call">Its transform is resolved.</param>
    public Problem? Check(ConvertCall call)
    {
        var format = call.Transform.ResultFormat(call.Header!.Format);
        if (workers is null || KernelBuild.CanWrite(workers.Builds, format)) return null;
        var written = KernelBuild.Written(workers.Builds).Select(ImageFormats.Name);
        return new Problem(ProblemKinds.BadParameter, KernelBuild.NotWritten(format))
        {
            Parameter = "format",
            Allowed = string.Join(", ", written),
        };
    }
}
