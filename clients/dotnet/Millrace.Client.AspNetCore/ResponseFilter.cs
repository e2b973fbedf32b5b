namespace Millrace.Client.AspNetCore;

/// <summary>Discards a response body that will be replaced, and passes on any other.</summary>
internal sealed class ResponseFilter(Stream inner, Func<bool> isReplaced) : Stream
{
    private bool _hasWritten;

    public override bool CanRead => false;

    public override bool CanSeek => false;

    public override bool CanWrite => true;

    public override long Length => throw new NotSupportedException();

    public override long Position
    {
        get => throw new NotSupportedException();
        set => throw new NotSupportedException();
    }

    public override void Write(byte[] buffer, int offset, int count)
    {
        if (Passes(count)) inner.Write(buffer, offset, count);
    }

    public override Task WriteAsync(byte[] buffer, int offset, int count, CancellationToken cancellationToken) =>
        WriteAsync(buffer.AsMemory(offset, count), cancellationToken).AsTask();

    public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default) =>
        Passes(buffer.Length) ? inner.WriteAsync(buffer, cancellationToken) : ValueTask.CompletedTask;

    // A flush would send the headers, after which earlier middleware could no longer add an error page.
    public override void Flush()
    {
        if (_hasWritten) inner.Flush();
    }

    public override Task FlushAsync(CancellationToken cancellationToken) =>
        _hasWritten ? inner.FlushAsync(cancellationToken) : Task.CompletedTask;

    public override int Read(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    public override void SetLength(long value) => throw new NotSupportedException();

    private bool Passes(int count) => _hasWritten |= count > 0 && !isReplaced();
}
