using System.Collections.Concurrent;
using Microsoft.AspNetCore.Http;
using Millrace.Core.Tickets;
using Millrace.Edge.Admission;
using Millrace.Edge.Api.Requests;
using Millrace.Edge.Conversion;
using Millrace.Originals;

namespace Millrace.Edge.Originals;

/// <summary>Receives resumable uploads, and stores each complete file as an original. Thread-safe.</summary>
internal sealed class TusReceiver(
    OriginalLibraries libraries, OriginalUploader uploader, BodyReader body, AdmissionGate gate, TimeProvider time)
{
    // A connection can be dead without having been closed.
    private static readonly TimeSpan RunningWaitMax = TimeSpan.FromSeconds(3);

    private readonly ConcurrentDictionary<UploadId, Task> _running = new();

    /// <summary>Adds the request body to an upload, and returns the new offset.</summary>
    public async Task<Result<long, Problem>> ReceiveAsync(
        ApiRequest call, UploadGrant grant, UploadId id, UploadProgress start)
    {
        var receiving = RunAsync(call, grant, id, start);
        _running[id] = receiving;
        try
        {
            return await receiving;
        }
        finally
        {
            _running.TryRemove(new(id, receiving));
        }
    }

    /// <summary>
    /// Waits until a broken request on this edge has stored its bytes. Clients resume immediately, and would otherwise
    /// get an outdated offset.
    /// </summary>
    public async Task WaitForRunningAsync(UploadId id, CancellationToken cancellationToken)
    {
        if (!_running.TryGetValue(id, out var running)) return;
        await running.WaitAsync(RunningWaitMax, time, cancellationToken)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private async Task<Result<long, Problem>> RunAsync(
        ApiRequest call, UploadGrant grant, UploadId id, UploadProgress start)
    {
        var admission = gate.Enter(call.Caller, Lane.Bulk, PartWriter.PartBytes, AdmissionGate.UnlimitedWait);
        if (!admission.IsSuccess) return admission.Error;
        using var permit = admission.Value;
        var uploads = libraries.Select(call.Caller).Unfinished;
        using var parts = new PartWriter(uploads, call.Tenant, id, start, permit);
        var offset = await body.ReadAsync(call.Context, permit, token => parts.CopyAsync(call.Http.Body, token));
        if (!offset.IsSuccess || offset.Value < id.Length) return offset;

        var assembled = await parts.AssembleAsync(call.RequestAborted);
        if (!assembled.IsSuccess) return assembled.Error;
        using var file = assembled.Value;
        if (permit.Pin() is { } shed) return shed;
        var stored = await uploader.StoreAsync(call, grant.ToOrder(WriteConditions.None), file, permit.Limits);
        if (stored.IsSuccess)
        {
            await uploads.CompleteAsync(call.Tenant, id);
            return id.Length;
        }
        if (!IsTemporary(stored.Error)) await uploads.TerminateAsync(call.Tenant, id);
        return stored.Error;
    }

    private static bool IsTemporary(Problem problem) =>
        problem.Kind.Status is StatusCodes.Status429TooManyRequests or >= StatusCodes.Status500InternalServerError;
}
