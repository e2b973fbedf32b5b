using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Millrace.Core.Api;
using Millrace.Core.Identity;
using Millrace.Core.Objects;
using Millrace.Edge.Delivery.Purges;
using Millrace.Edge.Delivery.Sources;
using Millrace.Edge.Http.Callers;
using Millrace.Edge.Http.Problems;
using Millrace.Imaging.Transforms;
using Millrace.Originals;

namespace Millrace.Edge.Originals;

/// <summary>
/// Stores, changes or deletes one of the caller's originals and responds, or returns an error. A write is not canceled
/// if the client disconnects, so that its purge and its log entry are not lost.
/// </summary>
internal sealed partial class OriginalWriter(
    OriginalLibraries libraries, OriginalPurger purger, IOptions<OriginalsOptions> options,
    ILogger<OriginalWriter> log)
{
    /// <summary>The maximum number of originals that one request deletes.</summary>
    public const int DeletionsMax = 1_000;

    // Concurrent deletions share a commit.
    private static readonly ParallelOptions Deletions = new() { MaxDegreeOfParallelism = 64 };

    /// <param name="claim">The claim of a single-use upload URL, or null.</param>
    public async Task<Problem?> PutAsync(
        HttpContext context, OriginalUpload upload, WriteConditions conditions, UploadClaim? claim)
    {
        var caller = AuthenticatedCaller.From(context).Caller;
        var library = libraries.Select(caller);
        var limited = AddLimits(conditions, caller);
        var result = await StoreAsync(caller, limited, () => claim is null
            ? library.PutAsync(caller.Tenant, upload, limited, CancellationToken.None)
            : claim.PutAsync(library, caller.Tenant, upload, limited));
        if (!result.IsSuccess) return await ExplainAsync(caller, result.Error);
        if (result.Value.Status == WriteStatus.Written && upload.MovedFrom is { } moved) Retire(caller, "moved", moved);
        await OriginalResponse.SendAsync(context, result.Value.After!, isNew: result.Value.Before is null);
        return null;
    }

    /// <summary>Restores an entry of the trash without responding.</summary>
    public async Task<Result<WriteResult, Problem>> RestoreAsync(
        Caller caller, TrashedOriginal entry, string path, bool overwrite, CancellationToken cancellationToken)
    {
        var limits = AddLimits(WriteConditions.None, caller);
        var restorer = new OriginalRestorer(libraries.Select(caller));
        var result = await StoreAsync(caller, limits, () => restorer.RestoreAsync(
            caller.Tenant, entry, path, overwrite, limits, cancellationToken));
        return result.Error?.Kind == OriginalProblems.PreconditionFailed ? OriginalResponse.PathInUse : result;
    }

    /// <summary>Describes the caller's trash in an error about a lack of space.</summary>
    public async Task<Problem> ExplainAsync(Caller caller, Problem problem)
    {
        if (!OriginalResponse.IsLackOfSpace(problem)) return problem;
        var trash = await libraries.Select(caller).Trash.ReadSizeAsync(caller.Tenant, CancellationToken.None);
        return OriginalResponse.DescribeTrash(problem, trash);
    }

    // The cache key of a crop contains the focal point, so nothing has to be purged.
    public async Task<Problem?> SetFocalPointAsync(
        HttpContext context, string path, FocalPoint? point, WriteConditions conditions)
    {
        var caller = AuthenticatedCaller.From(context).Caller;
        conditions = AddLimits(conditions, caller);
        var result = await libraries.Select(caller)
            .SetFocalPointAsync(caller.Tenant, path, point, conditions, CancellationToken.None);
        if (OriginalResponse.ToProblem(result, conditions) is { } rejected) return rejected;
        await OriginalResponse.SendAsync(context, result.After!, isNew: false);
        return null;
    }

    public async Task<Problem?> DeleteAsync(HttpContext context, string path, WriteConditions conditions)
    {
        var caller = AuthenticatedCaller.From(context).Caller;
        var result = await libraries.Select(caller)
            .DeleteAsync(caller.Tenant, path, AddLimits(conditions, caller), CancellationToken.None);
        if (OriginalResponse.ToProblem(result, conditions) is { } rejected) return rejected;
        Retire(caller, "deleted", result.Before!);
        context.Response.StatusCode = StatusCodes.Status204NoContent;
        return null;
    }

    public async Task<Problem?> DeletePrefixAsync(HttpContext context, string prefix)
    {
        var caller = AuthenticatedCaller.From(context).Caller;
        var (library, conditions, deleted) = (libraries.Select(caller), AddLimits(WriteConditions.None, caller), 0);
        var page = await library.ListAsync(caller.Tenant, new(prefix, null, DeletionsMax), context.RequestAborted);
        await Parallel.ForEachAsync(page.Originals, Deletions, async (original, _) =>
        {
            var result = await library.DeleteAsync(caller.Tenant, original.Path, conditions, CancellationToken.None);
            if (result.Status != WriteStatus.Written) return;
            Retire(caller, "deleted", result.Before!);
            Interlocked.Increment(ref deleted);
        });
        await ApiJson.SendAsync(context, new OriginalDeletionDto(deleted, page.Next is not null));
        return null;
    }

    private async Task<Result<WriteResult, Problem>> StoreAsync(
        Caller caller, WriteConditions conditions, Func<Task<WriteResult>> write)
    {
        try
        {
            var result = await write();
            if (OriginalResponse.ToProblem(result, conditions) is { } rejected) return rejected;
            if (result is { Status: WriteStatus.Written, Before: { } replaced }) Retire(caller, "replaced", replaced);
            return result;
        }
        catch (ObjectStoreException exception) when (exception.Fault == ObjectStoreFault.Full)
        {
            LogFull(caller.Tenant, exception.Message);
            return OriginalResponse.StoreFull;
        }
    }

    private WriteConditions AddLimits(WriteConditions conditions, Caller caller) => conditions with
    {
        StoredBytesMax = caller.Limits?.StoredBytesMax,
        TrashBytesMax = options.Value.ReplacedBytesMax,
        Garbage = options.Value.GetGarbageLimit(),
        UsesTrash = true,
    };

    private void Retire(Caller caller, string action, StoredOriginal original)
    {
        purger.Add(caller.Tenant, original);
        LogRetired(caller.Tenant, action, original.Path, original.Sha256, caller.Key ?? "none");
    }

    [LoggerMessage(3164, LogLevel.Information,
        "Tenant {Tenant} {Action} the original '{Path}' (SHA-256 {Hash}, API key {Key})")]
    private partial void LogRetired(string tenant, string action, string path, string hash, string key);

    [LoggerMessage(3194, LogLevel.Warning,
        "Rejected an original of tenant {Tenant}, because the store is full. {Reason}")]
    private partial void LogFull(string tenant, string reason);
}
