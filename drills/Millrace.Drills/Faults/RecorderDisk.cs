using System.Globalization;
using System.Text.Json;

namespace Millrace.Drills.Faults;

/// <summary>Reads a usage recorder's directory to find out how much of its latest epoch has been shipped.</summary>
internal sealed class RecorderDisk(string folder)
{
    public string Folder => folder;

    /// <summary>The latest epoch, or 0 if there is none.</summary>
    public long Epoch => Directory.Exists(folder)
        ? Directory.EnumerateDirectories(folder)
            .Select(path => Number(Path.GetFileName(path))).DefaultIfEmpty().Max()
        : 0;

    /// <summary>
    /// Returns the latest epoch's shipping progress for a store, or null if none has been written yet.
    /// </summary>
    /// <param name="store"><c>ledger</c>, or <c>raw</c> for the object store.</param>
    public ShippedState? Shipped(string store)
    {
        var path = Path.Combine(folder, Epoch.ToString(CultureInfo.InvariantCulture), store + ".json");
        if (!File.Exists(path)) return null;
        using var read = JsonDocument.Parse(File.ReadAllBytes(path));
        var root = read.RootElement;
        return new ShippedState(
            root.GetProperty("done").GetInt64(), root.GetProperty("reaches").GetDateTimeOffset(),
            root.GetProperty("cut").ValueKind is not JsonValueKind.Null);
    }

    private static long Number(string name) =>
        long.TryParse(name, CultureInfo.InvariantCulture, out var number) ? number : 0;
}

/// <summary>The shipping progress of an epoch.</summary>
/// <param name="Done">Sequence number of the last record that the store has confirmed.</param>
/// <param name="Reaches">Lower bound on the timestamps of all later records.</param>
/// <param name="IsShipping">Whether a shipment is in flight.</param>
internal sealed record ShippedState(long Done, DateTimeOffset Reaches, bool IsShipping);
