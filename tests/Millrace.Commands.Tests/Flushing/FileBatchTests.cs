using System.Buffers;
using Millrace.Primitives.Files;
using Millrace.Testing;

namespace Millrace.Commands.Tests.Flushing;

public sealed class FileBatchTests : IDisposable
{
    private readonly TemporaryDirectory _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task File_ThatIsEditedWhileItsReplacementIsWritten_IsKept()
    {
        var file = _folder.Write("a", "old"u8.ToArray());
        File.SetLastWriteTimeUtc(file, DateTime.UnixEpoch);
        using var content = new ObservedByte(() => File.WriteAllText(file, "edited"));
        using var batch = new FileBatch();

        await batch.WriteAsync(file, content.Memory, onFinished: null, Cancel);

        await Assert.ThrowsAsync<IOException>(batch.FlushAsync);
        Assert.Equal("edited", File.ReadAllText(file));
        Assert.Equal(["a"], _folder.Files);
    }

    private sealed class ObservedByte(Action onRead) : MemoryManager<byte>
    {
        public override Memory<byte> Memory => CreateMemory(1);

        public override Span<byte> GetSpan()
        {
            onRead();
            return new byte[1];
        }

        public override MemoryHandle Pin(int elementIndex = 0) => throw new NotSupportedException();

        public override void Unpin() => throw new NotSupportedException();

        protected override void Dispose(bool disposing)
        {
            // There is nothing to release.
        }
    }
}
