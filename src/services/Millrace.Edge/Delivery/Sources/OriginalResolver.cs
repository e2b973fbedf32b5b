using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Millrace.Core.Identity;
using Millrace.Core.Objects;
using Millrace.Core.Originals;
using Millrace.Edge.Http.Problems;
using Millrace.Identity.Following;
using Millrace.Originals;

namespace Millrace.Edge.Delivery.Sources;

/// <summary>
/// Finds the current version of an <c>original:///</c> source. The version is part of the cache key, so a replaced or
/// deleted original is not served even if a purge is late or lost. Thread-safe.
/// </summary>
/// <param name="libraries">The stored originals, or null if the edge has no object store.</param>
/// <param name="identities">The known tenants, or null in open mode.</param>
internal sealed partial class OriginalResolver(
    IOptions<OriginalsOptions> options, ILogger<OriginalResolver> log, OriginalLibraries? libraries = null,
    IdentityCache? identities = null)
{
    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(5);

    /// <summary>Asks the store for the caller's latest changes. Returns false if it has not answered.</summary>
    public async Task<Result<bool, Problem>> RefreshAsync(Caller caller, CancellationToken cancellationToken)
    {
        try
        {
            return libraries is null || await libraries.Open(caller).TryRefreshAsync(cancellationToken);
        }
        catch (ObjectStoreException exception)
        {
            return ExplainFailure(caller, exception);
        }
    }

    /// <param name="source">A source for which <see cref="OriginalPath.IsSource"/> is true.</param>
    public async ValueTask<Result<ResolvedOriginal, Problem>> ResolveAsync(
        Caller caller, string source, CancellationToken cancellationToken)
    {
        if (libraries is null) return SourceProblems.Rejected("This server has no object store for originals.");
        if (OriginalPath.FromSource(source) is not { } path)
            return SourceProblems.NotFound("A stored original is named as original:///photos/a.jpg.");
        try
        {
            var found = await libraries.Open(caller)
                .FindRecentAsync(path, options.Value.RefreshInterval, cancellationToken);
            if (found is null) return ExplainMissing(caller);
            return new ResolvedOriginal(found.Library, caller.Tenant, found.Stored);
        }
        catch (ObjectStoreException exception)
        {
            return ExplainFailure(caller, exception);
        }
    }

    private Problem ExplainFailure(Caller caller, ObjectStoreException exception)
    {
        LogUnreadable(caller.Tenant, exception.Message);
        if (OriginalProblems.FromLastingFailure(exception) is { } lasting) return lasting;
        return Problem.Create(ProblemKinds.StoreUnavailable) with { RetryAfter = RetryDelay };
    }

    // On a server with API keys, only a URL without a tenant has no limits. The message must not depend on whether
    // another tenant has the path.
    private Problem ExplainMissing(Caller caller) => new(
        ProblemKinds.SourceNotFound,
        identities is not null && caller.Limits is null
            ? "The original was not found. The URL names no tenant, so it cannot use originals that were stored with "
                + "an API key. Set Pictures:Site to their tenant, or sign the URL with 'millrace url sign --tenant "
                + "NAME'."
            : "The URL's account has no original at this path. Check the path, which is case-sensitive.");

    [LoggerMessage(3160, LogLevel.Warning, "Cannot read the originals of tenant {Tenant}: {Reason}")]
    private partial void LogUnreadable(string tenant, string reason);
}

/// <summary>One version of a tenant's original, presented as a store that contains only this file.</summary>
internal sealed record ResolvedOriginal(OriginalLibrary Library, string Tenant, StoredOriginal Stored) : ISourceStore
{
    public string Scheme => OriginalPath.SourcePrefix;

    public Task<SourceFile?> OpenAsync(
        string path, string within, string? knownVersion, CancellationToken cancellationToken) =>
        knownVersion == Stored.Sha256
            ? Task.FromResult<SourceFile?>(SourceFile.NotModified(knownVersion))
            : OpenAsync(range: null, cancellationToken);

    public Task<SourceFile?> OpenRangeAsync(
        string path, string within, ByteRange range, CancellationToken cancellationToken) =>
        OpenAsync(range, cancellationToken);

    public bool IsUnchanged(string path, string version) => version == Stored.Sha256;

    private async Task<SourceFile?> OpenAsync(ByteRange? range, CancellationToken cancellationToken)
    {
        var file = await Library.OpenAsync(Tenant, Stored, range, cancellationToken);
        return new(file.Content, file.Head.Length, Stored.Sha256, Stored.ModifiedAt);
    }
}
