using System.Security.Cryptography;
using Millrace.Core.Buffers;
using Millrace.Edge.Http.Problems;

namespace Millrace.Edge.Http.Uploads;

/// <summary>
/// Reads an image from a stream into an array and hashes the data as it arrives. Memory is reserved through
/// <see cref="IByteGrant"/> before the array grows, so even a body without Content-Length cannot exceed the memory
/// limit.
/// </summary>
internal sealed class HashedBuffer : IDisposable
{
    /// <summary>The initial buffer size, unless the expected length has been reserved.</summary>
    public const int InitialBytes = 64 * 1024;

    // A smaller array is not worth copying to save memory.
    private const int TrimmedBytesMin = 1024 * 1024;

    private readonly IncrementalHash _hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
    private readonly long _bytesMax;
    private readonly long _bytesExpectedMax;
    private readonly bool _hasExpectedLength;
    private byte[] _array;
    private int _length;
    private bool _isAbandoned;

    /// <summary>Creates an empty buffer.</summary>
    /// <param name="bytesMax">The maximum number of bytes to accept.</param>
    /// <param name="bytesExpected">The upper bound from Content-Length, or null if the length is unknown.</param>
    /// <param name="isReserved">
    /// Whether the expected length has been reserved. If not, the buffer grows in steps as the data arrives.
    /// </param>
    public HashedBuffer(long bytesMax, long? bytesExpected, bool isReserved = false)
    {
        _bytesMax = bytesMax;
        _hasExpectedLength = bytesExpected is not null;
        _bytesExpectedMax = Math.Min(bytesMax, bytesExpected ?? bytesMax);
        // Allocate one extra byte, so that the final read can detect the end of the stream without growing the array.
        var first = isReserved ? _bytesExpectedMax + 1 : Math.Min(_bytesExpectedMax + 1, InitialBytes);
        _array = ImageBuffers.Rent((int)Math.Max(first, 1));
    }

    /// <summary>The data read so far. Valid until the buffer is disposed.</summary>
    public ReadOnlyMemory<byte> Bytes => _array.AsMemory(0, _length);

    /// <summary>The space after <see cref="Bytes"/>.</summary>
    public Memory<byte> Free => _array.AsMemory(_length);

    /// <summary>
    /// Returns the SHA-256 hash of the data and resets the hash. Call once, after reading is complete.
    /// </summary>
    public byte[] Hash() => _hash.GetHashAndReset();

    /// <summary>Adds bytes within the expected length, which must have been reserved.</summary>
    public void Append(ReadOnlySpan<byte> bytes)
    {
        bytes.CopyTo(Free.Span);
        Advance(bytes.Length);
    }

    /// <summary>Adds bytes that have been written to the start of <see cref="Free"/>.</summary>
    public void Advance(int count)
    {
        _hash.AppendData(_array, _length, count);
        _length += count;
    }

    /// <summary>Reads a stream to its end. Can be called again after a reservation was denied.</summary>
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
            var read = await body.ReadAsync(Free, cancellationToken);
            if (read == 0) break;
            Advance(read);
        }
        Trim();
        return null;
    }

    /// <summary>Creates the error for a body that exceeds the size limit.</summary>
    public static Problem TooManyBytes(long bytesMax) =>
        Problem.Create(
            ProblemKinds.TooManyBytes, $"The maximum size is {bytesMax} bytes.") with
        { ClosesConnection = true };

    /// <summary>
    /// Prevents the array from returning to the pool. Use this method if another thread may read the data after the
    /// buffer is disposed. <see cref="Bytes"/> remains valid.
    /// </summary>
    public void Abandon() => _isAbandoned = true;

    public void Dispose()
    {
        _hash.Dispose();
        if (!_isAbandoned) ImageBuffers.Return(_array);
        _array = [];
    }

    private Problem? Grow(long heldBefore, IByteGrant grant)
    {
        // Both arrays exist while the data is copied, so a known length is reached from at most half of it.
        var stepMax = (_hasExpectedLength ? 4L : 2L) * _array.Length;
        var isLastStep = stepMax > _bytesExpectedMax;
        var size = isLastStep ? _bytesExpectedMax + 1 : 2L * _array.Length;
        // This happens only if a file grows while it is being read. An HTTP body never exceeds its Content-Length.
        if (size <= _array.Length)
            return Problem.Create(ProblemKinds.SourceFailed, "The source file grew while it was being read.");
        if (grant.Reserve(heldBefore + Math.Min(size, _bytesExpectedMax)) is { } full) return full;
        Resize((int)size);
        return null;
    }

    // Shrinks a large array if more of it is unused than the pool's rounding explains.
    private void Trim()
    {
        if (_array.Length > TrimmedBytesMin && _array.Length - _length > _array.Length / 4) Resize(_length);
    }

    private void Resize(int size)
    {
        var resized = ImageBuffers.Rent(size);
        Bytes.Span.CopyTo(resized);
        ImageBuffers.Return(_array);
        _array = resized;
    }
}
