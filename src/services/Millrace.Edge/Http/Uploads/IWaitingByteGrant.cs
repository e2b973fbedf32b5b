namespace Millrace.Edge.Http.Uploads;

/// <summary>A grant that can wait for memory instead of failing.</summary>
internal interface IWaitingByteGrant : IByteGrant
{
    /// <summary>
    /// Waits until at least <paramref name="bytes"/> bytes are reserved. A smaller reservation is released first, so
    /// that waiting readers cannot deadlock.
    /// </summary>
    Task WaitAsync(long bytes, CancellationToken cancellationToken);

    /// <summary>Releases all reserved memory above <paramref name="bytes"/>.</summary>
    void Shrink(long bytes);
}
