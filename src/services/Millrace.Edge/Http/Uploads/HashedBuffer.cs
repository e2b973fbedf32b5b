using System.Buffers;
using System.Security.Cryptography;
using Millrace.Edge.Admission;
using Millrace.Edge.Http.Problems;

namespace Millrace.Edge.Http.Uploads;

/// <summary>
/// Reads an image from a stream into a pooled array and hashes the data as it arrives. The array doubles in size as
/// needed. Memory is reserved through <see cref="IByteGrant"/> before the array grows, so even a body without
/// Content-Length cannot exceed the memory limit.
/// </summary>
internal sealed class HashedBuffer : IDisposable
{
    /// <summary>The initial buffer size for a body of unknown length.</summary>
    public const int InitialBytes = 64 * 1024;

    /// <summary>
    /// The maximum initial buffer size. A client can declare a large Content-Length without sending any data.
    /// </summary>
    private const int InitialBytesMax = 1024 * 1024;

    private readonly IncrementalHash _hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
    private readonly long _bytesMax;
    private readonly long _bytesExpectedMax;
    private byte[] _array;
    private int _length;

    /// <summary>Creates an empty buffer.</summary>
    /// <param name="bytesMax">The maximum number of bytes to accept.</param>
    /// <param name="bytesExpected">The upper bound from Content-Length, or null if the length is unknown.</param>
    public HashedBuffer(long bytesMax, long? bytesExpected)
    {
        _bytesMax = bytesMax;
        _bytesExpectedMax = Math.Min(bytesMax, bytesExpected ?? bytesMax);
        // Allocate one extra byte, so that the final read can detect the end of the stream without growing the array.
        var first = Math.Min(_bytesExpectedMax + 1, bytesExpected is null ? InitialBytes : InitialBytesMax);
        _array = ArrayPool<byte>.Shared.Rent((int)Math.Max(first, 1));
    }

    /// <summary>The data read so far. Valid until the buffer is disposed.</summary>
    public ReadOnlyMemory<byte> Bytes => _array.AsMemory(0, _length);

    /// <summary>
    /// Returns the SHA-256 hash of the data and resets the hash. Call once, after reading is complete.
    /// </summary>
    public byte[] Hash() => _hash.GetHashAndReset();

    /// <summary>Reads a stream to its end.</summary>
    /// <param name="heldBefore">The number of bytes in the other buffers of the same request.</param>
    /// <param name="grant">Reserves memory before the buffer grows.</param>
    /// <param name="cancellationToken">Cancels reading. After cancellation, the buffer can only be disposed.</param>
    /// <returns>Null if the whole stream was read; otherwise, the error that stopped reading.</returns>
    public async ValueTask<Problem?> FillAsync(
        Stream body, long heldBefore, IByteGrant grant, CancellationToken cancellationToken)
    {
        while (true)
        {
            if (_length > _bytesMax) return TooManyBytes(_bytesMax);
            if (_length == _array.Length && Grow(heldBefore, grant) is { } full) return full;
            var read = await body.ReadAsync(_array.AsMemory(_length), cancellationToken);
            if (read == 0) return null;
            _hash.AppendData(_array, _length, read);
            _length += read;
        }
    }

    /// <summary>Creates the error for a body that exceeds the size limit.</summary>
    public static Problem TooManyBytes(long bytesMax) =>
        Problem.Create(
            ProblemKinds.TooManyBytes, $"The maximum size is {bytesMax} bytes.") with
        { ClosesConnection = true };

    /// <summary>
    /// Drops the array without returning it to the pool. Use this method if another thread may still be reading the
    /// data.
    /// </summary>
    public void Abandon() => _array = [];

    public void Dispose()
    {
        _hash.Dispose();
        if (_array.Length > 0) ArrayPool<byte>.Shared.Return(_array);
        Abandon();
    }

    private Problem? Grow(long heldBefore, IByteGrant grant)
    {
        var size = Math.Min(2L * _array.Length, _bytesExpectedMax + 1);
        // This happens only if a file grows while it is being read. An HTTP body never exceeds its Content-Length.
        if (size <= _array.Length)
            return Problem.Create(ProblemKinds.SourceFailed, "The source file grew while it was being read.");
        if (grant.Reserve(heldBefore + Math.Min(size, _bytesExpectedMax)) is { } full) return full;
        var larger = ArrayPool<byte>.Shared.Rent((int)size);
        Bytes.Span.CopyTo(larger);
        ArrayPool<byte>.Shared.Return(_array);
        _array = larger;
        return null;
    }
}
