using System.Buffers;
using System.Collections.Concurrent;
using System.Runtime.InteropServices;
using Microsoft.AspNetCore.Connections;

namespace Millrace.Edge.Http.Serving;

/// <summary>
/// A memory pool for Kestrel with blocks eight times the default size. A typical photograph then arrives in a few reads
/// instead of about 60, each of which costs a system call and a thread switch. A connection holds a block only while it
/// has buffered data, and a limited number of free blocks are retained.
/// </summary>
internal sealed class BlockPool : MemoryPool<byte>, IMemoryPoolFactory<byte>
{
    /// <summary>The size of each block, in bytes.</summary>
    private const int BlockBytes = 32 * 1024;

    /// <summary>The maximum number of free blocks to retain (16 MiB).</summary>
    private const int FreeBlocksMax = 512;

    private readonly ConcurrentQueue<Block> _free = new();
    private int _freeCount;

    public override int MaxBufferSize => BlockBytes;

    public MemoryPool<byte> Create(MemoryPoolOptions? options = null) => this;

    public override IMemoryOwner<byte> Rent(int minBufferSize = -1)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThan(minBufferSize, BlockBytes);
        if (!_free.TryDequeue(out var block)) return new Block(this);
        Interlocked.Decrement(ref _freeCount);
        return block;
    }

    // The pool is shared by all of its users, so disposal does nothing. The garbage collector reclaims the blocks.
    protected override void Dispose(bool disposing)
    {
    }

    private void Return(Block block)
    {
        if (Interlocked.Increment(ref _freeCount) <= FreeBlocksMax) _free.Enqueue(block);
        else Interlocked.Decrement(ref _freeCount);
    }

    /// <summary>A block allocated on the pinned heap, so that I/O operations do not have to pin it.</summary>
    private sealed class Block(BlockPool pool) : IMemoryOwner<byte>
    {
        public Memory<byte> Memory { get; } =
            MemoryMarshal.CreateFromPinnedArray(
                GC.AllocateUninitializedArray<byte>(BlockBytes, pinned: true), 0, BlockBytes);

        public void Dispose() => pool.Return(this);
    }
}
