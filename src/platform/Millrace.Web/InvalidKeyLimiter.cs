using System.Buffers.Binary;
using System.Net;
using System.Net.Sockets;
using Millrace.Core.Identity;

namespace Millrace.Web;

/// <summary>
/// Rate-limits invalid keys and tokens per IP address. IPv6 addresses are grouped by their first 64 bits, which
/// identify one subscriber. Keys have 178 bits of entropy and cannot be guessed, so the limit only reduces load and log
/// noise.
/// </summary>
/// <param name="perMinute">The sustained number of invalid keys allowed per address per minute.</param>
/// <param name="atOnce">The burst size.</param>
/// <param name="seed">The seed of the hash function that maps addresses to buckets.</param>
public sealed class InvalidKeyLimiter(double perMinute, int atOnce, int seed, TimeProvider time)
{
    // The number of hash buckets, which use 64 KiB in total.
    private const int BucketCount = 8 * 1024;
    private static readonly TimeSpan RetryAfterMax = TimeSpan.FromSeconds(60);

    private readonly long _start = time.GetTimestamp();
    private readonly HashedRateLimiter _budget = new(
        BucketCount, perMinute / 60, atOnce, seed);

    /// <summary>Returns whether another invalid key from the address would exceed the limit.</summary>
    public bool IsExhausted(IPAddress? address) => _budget.GetRetryDelay(GetAddressKey(address), Now()) > TimeSpan.Zero;

    /// <summary>Records an invalid key.</summary>
    /// <returns>
    /// Zero if the address is within its limit; otherwise, the retry delay in whole seconds, from 1 to 60.
    /// </returns>
    public TimeSpan Record(IPAddress? address)
    {
        var wait = _budget.Take(GetAddressKey(address), Now());
        if (wait == TimeSpan.Zero) return wait;
        var seconds = TimeSpan.FromSeconds(Math.Ceiling(wait.TotalSeconds));
        return seconds < RetryAfterMax ? seconds : RetryAfterMax;
    }

    private TimeSpan Now() => time.GetElapsedTime(_start);

    private static ulong GetAddressKey(IPAddress? address)
    {
        Span<byte> bytes = stackalloc byte[16];
        if (address is null || !address.TryWriteBytes(bytes, out _)) return 0;
        var isFour = address.AddressFamily == AddressFamily.InterNetwork;
        if (address.IsIPv4MappedToIPv6) return BinaryPrimitives.ReadUInt32BigEndian(bytes[12..]);
        return isFour ? BinaryPrimitives.ReadUInt32BigEndian(bytes) : BinaryPrimitives.ReadUInt64BigEndian(bytes);
    }
}
