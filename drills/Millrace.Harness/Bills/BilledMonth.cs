using System.Globalization;
using System.Security.Cryptography;
using System.Text.Json;

namespace Millrace.Harness.Bills;

/// <summary>Reads the invoices that billing wrote to a directory.</summary>
internal static class BilledMonth
{
    /// <summary>Returns each tenant's invoice.</summary>
    /// <exception cref="InvalidDataException">A tenant has two invoices.</exception>
    public static async Task<IReadOnlyDictionary<string, TenantBill>> ReadAsync(
        string folder, CancellationToken cancellationToken)
    {
        var billed = new Dictionary<string, TenantBill>(StringComparer.Ordinal);
        var forms = Directory.EnumerateFiles(folder).ToLookup(Path.GetFileNameWithoutExtension);
        foreach (var path in Directory.EnumerateFiles(folder, "*.json"))
        {
            using var invoice = JsonDocument.Parse(await File.ReadAllBytesAsync(path, cancellationToken));
            var value = invoice.RootElement.GetProperty("value");
            var tenant = value.GetProperty("tenant").GetString()!;
            var hash = await HashAsync(forms[Path.GetFileNameWithoutExtension(path)], cancellationToken);
            if (!billed.TryAdd(tenant, new TenantBill(ReadUsage(value), hash)))
                throw new InvalidDataException($"{tenant} has two invoices.");
        }
        return billed;
    }

    /// <summary>Returns the names of the files that differ between two directories or exist in only one.</summary>
    public static async Task<IReadOnlyList<string>> DifferencesAsync(
        string one, string other, CancellationToken cancellationToken)
    {
        var names = Names(one).Union(Names(other)).Order(StringComparer.Ordinal);
        var different = new List<string>();
        foreach (var name in names)
        {
            var first = await BytesAsync(Path.Combine(one, name), cancellationToken);
            var second = await BytesAsync(Path.Combine(other, name), cancellationToken);
            if (first is null || second is null || !first.AsSpan().SequenceEqual(second)) different.Add(name);
        }
        return different;
    }

    // Hashes the invoice in all its file formats.
    private static async Task<string> HashAsync(IEnumerable<string> forms, CancellationToken cancellationToken)
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        foreach (var form in forms.Order(StringComparer.Ordinal))
            hash.AppendData(await File.ReadAllBytesAsync(form, cancellationToken));
        return Convert.ToHexStringLower(hash.GetCurrentHash());
    }

    private static async Task<byte[]?> BytesAsync(string path, CancellationToken cancellationToken) =>
        File.Exists(path) ? await File.ReadAllBytesAsync(path, cancellationToken) : null;

    private static IEnumerable<string> Names(string folder) =>
        Directory.EnumerateFiles(folder).Select(path => Path.GetFileName(path));

    private static BilledUsage ReadUsage(JsonElement invoice)
    {
        long Units(string unit) => invoice.GetProperty("lines").EnumerateArray()
            .Where(line => line.TryGetProperty("unit", out var name)
                && string.Equals(name.GetString(), unit, StringComparison.OrdinalIgnoreCase))
            .Sum(line => line.GetProperty("units").GetInt64());
        return new BilledUsage(Units("StandardResults"), Units("BytesIn"), Units("BytesOut"), Units("CacheHits"));
    }
}

/// <summary>A tenant's invoice.</summary>
/// <param name="Use">The billed usage.</param>
/// <param name="Sha256">Hash of the invoice in all its file formats.</param>
internal readonly record struct TenantBill(BilledUsage Use, string Sha256);

/// <summary>A tenant's usage, according to its invoice or the client's own count.</summary>
/// <param name="Results">Number of converted images.</param>
/// <param name="BytesIn">Total size of the source images.</param>
/// <param name="BytesOut">Total size of the results.</param>
internal readonly record struct BilledUsage(long Results, long BytesIn, long BytesOut, long CacheHits = 0)
{
    public static BilledUsage operator +(BilledUsage one, BilledUsage other) => new(
        one.Results + other.Results, one.BytesIn + other.BytesIn, one.BytesOut + other.BytesOut,
        one.CacheHits + other.CacheHits);

    public static BilledUsage operator -(BilledUsage one, BilledUsage other) => new(
        one.Results - other.Results, one.BytesIn - other.BytesIn, one.BytesOut - other.BytesOut,
        one.CacheHits - other.CacheHits);

    /// <inheritdoc/>
    public override string ToString() => string.Create(
        CultureInfo.InvariantCulture, $"{Results} results, {BytesIn} B in, {BytesOut} B out, {CacheHits} cache hits");
}
