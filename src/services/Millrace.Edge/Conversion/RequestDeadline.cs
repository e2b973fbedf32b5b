namespace Millrace.Edge.Conversion;

/// <summary>
/// Provides a cancellation token that is canceled when the client disconnects, the request is shed, or the current
/// stage times out.
/// </summary>
internal sealed class RequestDeadline : IDisposable
{
    private readonly CancellationTokenSource _source;
    private readonly CancellationTokenRegistration _hangUp;
    private readonly CancellationTokenRegistration _shed;

    /// <summary>Starts the timeout for the first stage.</summary>
    public RequestDeadline(TimeSpan firstStage, TimeProvider time, CancellationToken aborted, CancellationToken shed)
    {
        _source = new CancellationTokenSource(firstStage, time);
        _hangUp = aborted.UnsafeRegister(static source => ((CancellationTokenSource)source!).Cancel(), _source);
        _shed = shed.UnsafeRegister(static source => ((CancellationTokenSource)source!).Cancel(), _source);
    }

    public CancellationToken Token => _source.Token;

    /// <summary>Restarts the timeout for the next stage.</summary>
    public void Restart(TimeSpan stage) => _source.CancelAfter(stage);

    public void Dispose()
    {
        _hangUp.Dispose();
        _shed.Dispose();
        _source.Dispose();
    }
}
