using System.Security.Cryptography;
using System.Text;
using Millrace.Core.Objects;
using Millrace.Core.Originals;

namespace Millrace.Originals;

/// <summary>
/// Records that a path or a folder was erased, so that a permission from before the erasure can be recognized without
/// comparing clocks. Each erasure stores a random ID under a hash of its path. Marks do not expire. Thread-safe.
/// </summary>
public sealed class ErasureMarks(IObjectStore store)
{
    private const int StampBytes = 8;

    /// <summary>
    /// Returns a short text that changes whenever the path or a folder above it is erased. It is empty until then.
    /// </summary>
    public async Task<string> ReadStampAsync(string tenant, string path, CancellationToken cancellationToken)
    {
        var folders = Enumerable.Range(1, path.Length).Where(end => path[end - 1] == '/').Select(end => path[..end]);
        var marks = await Task.WhenAll(folders.Append(path).Select(
            each => store.ReadJsonAsync(GetKey(tenant, each), IndexJson.Default.String, cancellationToken)));
        var all = string.Concat(marks);
        return all.Length == 0 ? "" : Convert.ToHexStringLower(Hash(all), 0, StampBytes);
    }

    /// <summary>Records that an upload was erased before its event was published.</summary>
    public Task AddUploadAsync(string tenant, Guid id, CancellationToken cancellationToken) =>
        store.PutAsync(GetKey(tenant, id), ReadOnlyMemory<byte>.Empty, PutMode.Replace, cancellationToken);

    public async Task<bool> HasUploadAsync(string tenant, Guid id, CancellationToken cancellationToken) =>
        await store.HeadAsync(GetKey(tenant, id), cancellationToken) is not null;

    /// <summary>Returns the key prefix of a tenant's marks and of the journals of its unfinished erasures.</summary>
    internal static string GetPrefix(string tenant) => OriginalKeys.GetPrefix(tenant) + "erasures/";

    /// <summary>Returns the text that starts the keys of a path's or a folder's mark and journal.</summary>
    internal static string GetStem(string tenant, string erased) =>
        GetPrefix(tenant) + Convert.ToHexStringLower(Hash(OriginalPath.Normalize(erased)));

    internal Task AddAsync(string tenant, string erased, CancellationToken cancellationToken) => store.WriteJsonAsync(
        GetKey(tenant, erased), RandomNumberGenerator.GetHexString(2 * StampBytes), IndexJson.Default.String,
        PutMode.Replace, cancellationToken);

    private static ObjectKey GetKey(string tenant, string erased) => ObjectKey.Parse(GetStem(tenant, erased) + ".mark");

    private static ObjectKey GetKey(string tenant, Guid id) => ObjectKey.Parse($"{GetPrefix(tenant)}{id:N}.mark");

    private static byte[] Hash(string text) => SHA256.HashData(Encoding.UTF8.GetBytes(text));
}
