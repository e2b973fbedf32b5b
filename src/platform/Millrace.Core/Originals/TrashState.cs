using System.Globalization;
using System.Text.Json.Serialization;
using Millrace.Core.Objects;

namespace Millrace.Core.Originals;

/// <summary>A tenant's trash after a commit. It is stored beside the nodes. The property names are stored.</summary>
/// <param name="Name">The last segment of the object's key, or an empty string if the state is not stored.</param>
/// <param name="Root">A tree of <see cref="TrashedOriginal.ToItem"/>, oldest first.</param>
internal sealed record TrashState(string Name, TimeSpan Keep, long Count, long Bytes, IndexNode Root)
{
    /// <summary>The trash of a tenant that stored its first original with release 0.4 or earlier.</summary>
    public static TrashState None { get; } = new("", TimeSpan.FromHours(1), 0, 0, IndexNode.Empty);

    /// <summary>The trash of a tenant that has never stored an original.</summary>
    public static TrashState New { get; } = None with { Keep = OriginalTrash.KeepDefault };

    /// <summary>The time at which the oldest entry expires, or null if the trash is empty.</summary>
    [JsonIgnore]
    public DateTimeOffset? DueAt => Count == 0 ? null : TrashedOriginal.GetTime(Root.GetFirstPath()) + Keep;

    public ObjectKey GetMarker(string tenant) => new TrashMarker(tenant, Name, DueAt).Key;
}

/// <summary>
/// The key of an empty object that leads to a <see cref="TrashState"/>. One listing tells the sweep which trashes have
/// expired entries, and a writer finds the state again after release 0.4 has dropped it from the commit.
/// </summary>
internal sealed record TrashMarker(string Tenant, string Name, DateTimeOffset? DueAt)
{
    public ObjectKey Key => ObjectKey.Parse(string.Create(
        CultureInfo.InvariantCulture,
        $"{OriginalKeys.GetTrashPrefix(Tenant)}{Name}~{DueAt?.ToUnixTimeMilliseconds() ?? 0}"));

    /// <summary>Parses a <see cref="Key"/>. Returns null for any other key.</summary>
    public static TrashMarker? Parse(ObjectKey key) =>
        key.ToString().Split('/') is [_, var tenant, var last] && last.Split('~') is [{ Length: > 0 } name, var time]
        && long.TryParse(time, NumberStyles.None, CultureInfo.InvariantCulture, out var due)
        && due <= DateTimeOffset.MaxValue.ToUnixTimeMilliseconds()
            ? new(tenant, name, due == 0 ? null : DateTimeOffset.FromUnixTimeMilliseconds(due))
            : null;
}
