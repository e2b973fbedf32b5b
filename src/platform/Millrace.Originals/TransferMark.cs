using System.Security.Cryptography;
using Millrace.Core.Objects;

namespace Millrace.Originals;

/// <summary>
/// An object by which a backup tells originals that were moved to a bucket from deleted ones. It is empty during a
/// transfer, and has new random content after each one.
/// </summary>
public static class TransferMark
{
    private const int ContentBytes = 16;

    public static ObjectKey Key { get; } = ObjectKey.Parse("original-migration");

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
}
