using Millrace.Originals;

namespace Millrace.Backups;

/// <summary>Compares the <see cref="TransferMark"/> of a store with that of its backup.</summary>
internal static class MigrationMark
{
    /// <summary>Returns whether originals may have been moved out of a store since a backup of it.</summary>
    public static bool HasChanged(ObjectRows current, ObjectRows saved)
    {
        if (current.Find(TransferMark.Key.ToString()) is { } mark)
            return mark.Length == 0 || !mark.Bytes.AsSpan().SequenceEqual(saved.Find(mark.Key)?.Bytes);

        // Release 0.5 migrates without a mark.
        var sharing = SharedOriginalsStore.Marker.ToString();
        return current.Find(sharing) is not null && saved.Find(sharing) is null;
    }
}
