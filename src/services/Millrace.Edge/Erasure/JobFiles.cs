using System.Security.Cryptography;
using System.Text.RegularExpressions;
using Millrace.Core.Jobs;
using Millrace.Core.Objects;
using Millrace.Core.Originals;

namespace Millrace.Edge.Erasure;

/// <summary>Reads which files a job uses.</summary>
internal sealed partial class JobFiles(IObjectStore store, JobRepository jobs)
{
    /// <summary>Returns null if the job has neither a record nor a source.</summary>
    /// <exception cref="ObjectStoreException">The store failed.</exception>
    public async Task<MentionedFiles?> ReadAsync(string tenant, Guid id, CancellationToken cancellationToken)
    {
        if (await jobs.GetRecordAsync(tenant, id, cancellationToken) is { } record)
        {
            var path = OriginalPath.FromSource(record.SourceName ?? "");
            return new(path, record.Source.ContentHash, GetWatermarks(record));
        }

        // A submission stores the source before the record.
        await using var source = await store.GetAsync(JobKeys.Source(tenant, id), null, cancellationToken);
        if (source is null) return null;
        var hash = await SHA256.HashDataAsync(source.Content, cancellationToken);
        return new(Path: null, Convert.ToHexStringLower(hash), []);
    }

    // Several watermarks are stored as one object, so only the transforms have the hash of each.
    private static List<string> GetWatermarks(JobRecord record) => record.Watermark is null
        ? []
        : [.. record.Transforms.SelectMany(each => Hash().Matches(each.Transform)).Select(hash => hash.Value)];

    [GeneratedRegex("[0-9a-f]{64}")]
    private static partial Regex Hash();
}
