using System.Security.Cryptography;
using Millrace.Core.Objects;
using Millrace.Originals;

namespace Millrace.Backups;

/// <summary>
/// An object by which a backup tells originals that were moved to a bucket from deleted ones. It is empty during a
/// migration, and has new random content after each one.
/// </summary>
internal static class MigrationMark
{
    private const int ContentBytes = 16;

    private static readonly ObjectKey Key = ObjectKey.Parse("original-migration");

    /// <summary>Marks a store before any original leaves it.</summary>
    public static Task BeginAsync(IObjectStore source, CancellationToken cancellationToken) =>
        source.PutAsync(Key, ReadOnlyMemory<byte>.Empty, PutMode.Replace, cancellationToken);

    /// <summary>Marks a store from which no more originals are being moved.</summary>
    public static async Task EndAsync(IObjectStore source)
    {
        try
        {
            await source.PutAsync(
                Key, RandomNumberGenerator.GetBytes(ContentBytes), PutMode.Replace, CancellationToken.None);
        }
        catch (ObjectStoreException exception) when (exception.Fault == ObjectStoreFault.Full)
        {
            // The empty mark protects the backup too.
        }
    }

    /// <summary>Returns whether originals may have been moved out of a store since a backup of it.</summary>
    public static bool HasChanged(ObjectRows current, ObjectRows saved)
    {
        if (current.Find(Key.ToString()) is { } mark)
            return mark.Length == 0 || !mark.Bytes.AsSpan().SequenceEqual(saved.Find(mark.Key)?.Bytes);

        // Release 0.5 migrates without a mark.
        var sharing = SharedOriginalsStore.Marker.ToString();
        return current.Find(sharing) is not null && saved.Find(sharing) is null;
    }
}
