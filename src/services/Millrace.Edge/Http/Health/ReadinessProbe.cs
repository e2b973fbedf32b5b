using System.Security.Cryptography;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Millrace.Imaging.Conversions;
using Millrace.Imaging.Formats;
using Millrace.Imaging.Formats.Probing;
using Millrace.Imaging.Transforms;

namespace Millrace.Edge.Http.Health;

/// <summary>
/// Checks readiness by converting a tiny image with the same converter that handles client requests. Concurrent checks
/// share one test conversion, and its result is cached for one second.
/// </summary>
internal sealed partial class ReadinessProbe(
    IConverter converter, IOptions<HealthOptions> options, TimeProvider time, ILogger<ReadinessProbe> log)
{
    /// <summary>How long a result is cached.</summary>
    public static readonly TimeSpan Lifetime = TimeSpan.FromSeconds(1);

    /// <summary>The tenant used for the service's own conversions.</summary>
    private const string Tenant = "millrace";

    private static readonly ConversionRequest Request = new(
        TinyImage.Png, Transform.None with { Width = 8, Format = ImageFormat.Jpeg });

    private static readonly ImageHeader Header = HeaderProbe.Read(TinyImage.Png).Value!;

    private static readonly string ContentHash = System.Convert.ToHexStringLower(SHA256.HashData(TinyImage.Png));

    private readonly Lock _lock = new();
    private Task<string?>? _latest;
    private long _endedAt;

    /// <summary>Returns null if the latest test conversion succeeded, or the reason that it failed.</summary>
    /// <param name="cancellationToken">
    /// Cancels this caller's wait. The test conversion continues for other callers.
    /// </param>
    public Task<string?> RunAsync(CancellationToken cancellationToken)
    {
        lock (_lock)
        {
            if (_latest is null || (_latest.IsCompleted && time.GetElapsedTime(_endedAt) >= Lifetime))
            {
                _latest = ConvertAsync();
            }
            return _latest.WaitAsync(cancellationToken);
        }
    }

    private async Task<string?> ConvertAsync()
    {
        var failure = await RunTestConversionAsync();
        if (failure is not null) LogFailed(failure);
        _endedAt = time.GetTimestamp();
        return failure;
    }

    private async Task<string?> RunTestConversionAsync()
    {
        using var deadline = new CancellationTokenSource(options.Value.TrialTimeout, time);
        try
        {
            var outcome = await converter.ConvertAsync(CreateOrder(), deadline.Token).WaitAsync(deadline.Token);
            outcome.Image?.Dispose();
            return outcome.Failure is { } failure
                ? $"The test conversion failed with {failure}. {outcome.Reason}".TrimEnd()
                : null;
        }
        catch (OperationCanceledException)
        {
            return $"The test conversion timed out after {options.Value.TrialTimeout.TotalSeconds:0.###} s.";
        }
    }

    private ConversionOrder CreateOrder() => new()
    {
        Id = Guid.CreateVersion7(time.GetUtcNow()),
        Tenant = Tenant,
        Request = Request,
        ContentHash = ContentHash,
        Header = Header,
        Remaining = options.Value.TrialTimeout,
    };

    [LoggerMessage(3020, LogLevel.Warning, "The readiness check failed. {Reason}")]
    private partial void LogFailed(string reason);
}
