using System.Globalization;
using Millrace.Core.Objects;
using Millrace.Hosting.Roles;
using Millrace.Primitives.Files;

namespace Millrace.Hosting.SingleServer;

/// <summary>
/// Finds out whether a data directory's server would answer 404 for originals that it has stored, because a bucket
/// hides them. Methods throw <see cref="ObjectStoreException"/> if a bucket does not answer.
/// </summary>
internal sealed class HiddenOriginalsRule(string data, IServiceProvider services)
{
    // The number of hidden originals with which the operator has started the server anyway.
    private const string AcceptedName = "originals.hidden";

    /// <summary>Says what to do about originals that were stored before a bucket was added, or returns null.</summary>
    public async Task<string?> FindHiddenAsync(CancellationToken cancellationToken)
    {
        using var hidden = new HiddenOriginals(services);
        _ = long.TryParse(AtomicFile.Read(Path.Combine(data, AcceptedName)), out var accepted);

        // The local store comes first, so its originals are found while the bucket is down.
        var count = 0L;
        await foreach (var more in hidden.CountAsync(cancellationToken))
        {
            count += more;
            if (count <= accepted) continue;
            return $"At least {count} originals were stored before the bucket was configured, and would not be served. "
                + $"Move them with 'millrace originals migrate --data {data}'. To leave them behind, start 'millrace "
                + $"serve' once with {DataStoreCheck.AcceptOption}.";
        }
        return null;
    }

    /// <summary>Leaves the hidden originals behind.</summary>
    public async Task AcceptAsync(CancellationToken cancellationToken)
    {
        using var hidden = new HiddenOriginals(services);
        var (path, count) = (Path.Combine(data, AcceptedName), 0L);
        File.Delete(path);
        await foreach (var more in hidden.CountAsync(cancellationToken))
        {
            count += more;
            AtomicFile.Write(path, count.ToString(CultureInfo.InvariantCulture), AtomicFile.Readable);
        }
    }
}
