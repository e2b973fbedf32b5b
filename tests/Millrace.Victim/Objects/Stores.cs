using System.Globalization;
using System.Security.Cryptography;
using Microsoft.Extensions.Options;
using Millrace.Core.Objects;
using Millrace.Storage;
using Millrace.Storage.Files;
using Millrace.Storage.S3;
using Millrace.Testing;

namespace Millrace.Victim.Objects;

/// <summary>Opens the store that the command line specifies.</summary>
internal static class Stores
{
    public static IObjectStore Open(string[] arguments) => arguments switch
    {
        ["files", var folder, var rowBytesMax, var freeBytesMin] => new FileObjectStore(
            Options.Create(new FileObjectStoreOptions
            {
                Folder = folder,
                RowBytesMax = int.Parse(rowBytesMax, CultureInfo.InvariantCulture),
                FreeBytesMin = long.Parse(freeBytesMin, CultureInfo.InvariantCulture),
            }),
            TimeProvider.System, NewId),
        ["s3", var endpoint, var bucket, var prefix] => new S3ObjectStore(
            Options.Create(new S3ObjectStoreOptions
            {
                Endpoint = new(endpoint),
                Bucket = bucket,
                Prefix = prefix,

                // The parent test has already verified the store.
                AllowRacingCreates = true,
            }),
            new StorageMetrics(new NoMeters()), TimeProvider.System, NewId,
            RandomNumberGenerator.GetInt32(int.MaxValue)),
        _ => throw new ArgumentException($"Unknown store '{string.Join(' ', arguments)}'.", nameof(arguments)),
    };

    private static Guid NewId() => new(RandomNumberGenerator.GetBytes(16));
}
