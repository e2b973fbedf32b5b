using System.Net.Sockets;

namespace Millrace.Simulation.Clockwork;

/// <summary>
/// The simulated network. Requests and responses can be delayed or lost, and requests can be duplicated. Either process
/// can crash before or after a call takes effect.
/// </summary>
internal sealed class Wire(Timeline line, Weather faults)
{
    public Weather Weather => faults;

    /// <summary>Calls another process.</summary>
    /// <param name="from">The caller, which may crash during the call.</param>
    /// <param name="to">The process that handles the call.</param>
    /// <param name="step">The name of the call in the trace.</param>
    /// <param name="serve">The handler. It runs in the target process and may run twice.</param>
    /// <param name="timeout">The timeout.</param>
    /// <exception cref="IOException">No response arrived. The call may still have taken effect.</exception>
    public Task<T> CallAsync<T>(
        SimProcess from, SimProcess to, string step, Func<Task<T>> serve, TimeSpan timeout,
        CancellationToken cancellationToken)
    {
        var call = new Call<T>(this, from, to, step, serve);
        return call.StartAsync(timeout, cancellationToken);
    }

    /// <summary>Sends a one-way message, which may be lost.</summary>
    public void Send(SimProcess from, SimProcess to, Action receive)
    {
        if (faults.IsCut(from, to) || faults.Loses()) return;
        line.After(faults.Delay(), to, receive);
    }

    private sealed class Call<T>(Wire network, SimProcess from, SimProcess to, string step, Func<Task<T>> serve)
    {
        private readonly TaskCompletionSource<T> _answer = new();
        private CancellationTokenRegistration _cancelling;
        private TimeSpan _fails;
        private bool _mayFail;

        public Task<T> StartAsync(TimeSpan timeout, CancellationToken cancellationToken)
        {
            cancellationToken.ThrowIfCancellationRequested();
            // The task of a crashed process never completes, so none of its code continues.
            if (network.Weather.Crashes(from, $"before {step}")) return _answer.Task;
            _cancelling = cancellationToken.UnsafeRegister(
                static (call, token) => ((Call<T>)call!)._answer.TrySetCanceled(token), this);
            _fails = from.Line.Now + timeout;
            Request();
            if (network.Weather.Repeats()) Request();
            return _answer.Task;
        }

        private void Request()
        {
            if (network.Weather.IsCut(from, to) || network.Weather.Loses()) MayFail();
            else from.Line.After(network.Weather.Delay(), null, Arrive);
        }

        // The timeout is scheduled only when needed. Scheduling it for every call would make up a fifth of all events.
        private void MayFail()
        {
            if (!_mayFail) from.After(_fails - from.Line.Now, () => Fail("timed out"));
            _mayFail = true;
        }

        private void Arrive()
        {
            if (!to.IsAlive)
            {
                from.After(network.Weather.Delay(), () => Fail("connection refused", new SocketException(
                    (int)SocketError.ConnectionRefused)));
                return;
            }
            SynchronizationContext.SetSynchronizationContext(to.Context);
            to.Watch(ServeAsync());
        }

        private async Task ServeAsync()
        {
            var isAnswered = false;
            try
            {
                if (network.Weather.Crashes(to, $"before handling {step}")) return;
                var serving = serve();
                if (!serving.IsCompleted) MayFail();
                var served = await serving;
                if (network.Weather.Crashes(from, $"after {step}")) return;
                if (network.Weather.Crashes(to, $"after handling {step}")) return;
                isAnswered = Reply(() => _answer.TrySetResult(served));
            }
            catch (IOException exception)
            {
                isAnswered = Reply(() => _answer.TrySetException(exception));
            }
            finally
            {
                if (!isAnswered) MayFail();
            }
        }

        /// <summary>Sends the response and returns whether it will arrive before the timeout.</summary>
        private bool Reply(Action reply)
        {
            if (network.Weather.IsCut(from, to) || network.Weather.Loses()) return false;
            var delay = network.Weather.Delay();
            from.After(delay, () =>
            {
                reply();
                _cancelling.Unregister();
            });
            return from.Line.Now + delay < _fails;
        }

        private void Fail(string why, Exception? inner = null)
        {
            if (_answer.TrySetException(new IOException($"{step}: {why}", inner))) _cancelling.Unregister();
        }
    }
}
