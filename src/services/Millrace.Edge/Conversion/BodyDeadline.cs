using Microsoft.AspNetCore.Http;

namespace Millrace.Edge.Conversion;

/// <summary>
/// Limits the time for receiving a request body. Data that arrives extends the deadline by the time that it may take at
/// the minimum rate. The deadline is never more than the timeout away, so a fast start does not excuse a later stall.
/// </summary>
internal sealed class BodyDeadline : IDisposable
{
    /// <summary>The rate at which a body of any size is accepted.</summary>
    public const int BytesPerSecondMin = 16_000;

    private readonly HttpRequest _request;
    private readonly Stream _body;
    private readonly TimeSpan _timeout;
    private readonly TimeProvider _time;
    private readonly long _start;
    private readonly RequestDeadline _deadline;
    private TimeSpan _end;

    /// <summary>Starts the timeout, and observes the request body until this instance is disposed.</summary>
    public BodyDeadline(HttpContext context, TimeSpan timeout, TimeProvider time, CancellationToken shed)
    {
        (_request, _body) = (context.Request, context.Request.Body);
        (_timeout, _time, _start, _end) = (timeout, time, time.GetTimestamp(), timeout);
        _deadline = new RequestDeadline(timeout, time, context.RequestAborted, shed);
        _request.Body = new ProgressStream(_body, Extend);
    }

    /// <summary>Canceled when the deadline passes, the request is shed, or the client disconnects.</summary>
    public CancellationToken Token => _deadline.Token;

    public void Dispose()
    {
        _request.Body = _body;
        _deadline.Dispose();
    }

    private void Extend(int bytes)
    {
        var now = _time.GetElapsedTime(_start);
        var earned = TimeSpan.FromSeconds((double)bytes / BytesPerSecondMin);
        var remaining = TimeSpan.FromTicks(Math.Clamp((_end + earned - now).Ticks, 0, _timeout.Ticks));
        _end = now + remaining;
        _deadline.Restart(remaining);
    }
}
