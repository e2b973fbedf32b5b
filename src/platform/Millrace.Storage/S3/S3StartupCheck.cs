using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Millrace.Configuration;
using Millrace.Core.Membership;
using Millrace.Core.Objects;

namespace Millrace.Storage.S3;

/// <summary>Checks the bucket at startup, and reports the result in <see cref="StorageHealth"/>.</summary>
internal sealed partial class S3StartupCheck(
    S3ObjectStore store, StorageHealth health, IOptions<S3ObjectStoreOptions> options, TimeProvider time,
    ILogger<S3StartupCheck> logger, ProcessAcceptance? acceptance = null)
    : StartupCheck<ObjectStoreException>(options.Value.ProbeInterval, time)
{
    protected override Task CheckAsync(CancellationToken cancellationToken) => store.CheckAsync(cancellationToken);

    protected override bool IsTransient(ObjectStoreException exception) =>
        exception.Fault is ObjectStoreFault.Unavailable or ObjectStoreFault.Full;

    protected override void OnNotReady(string reason)
    {
        if (health.NotReadyReason != reason) LogUnready(reason);
        health.NotReadyReason = reason;
    }

    protected override void OnResponse(bool isAccepted)
    {
        if (isAccepted) acceptance?.Store.Accept();
        else acceptance?.Store.Reject();
    }

    protected override void OnRecovered()
    {
        health.NotReadyReason = null;
        LogFound(options.Value.Bucket);
    }

    [LoggerMessage(5100, LogLevel.Error, "The object store is not ready; retrying. {Reason}")]
    private partial void LogUnready(string reason);

    [LoggerMessage(5101, LogLevel.Information, "The object store is ready: bucket {Bucket}.")]
    private partial void LogFound(string bucket);
}
