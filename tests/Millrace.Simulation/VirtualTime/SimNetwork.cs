using System.Net.Sockets;

namespace Millrace.Simulation.VirtualTime;

/// <summary>
/// The simulated network. Requests and responses can be delayed or lost, and requests can be duplicated. Either process
/// can crash before or after a call takes effect.
/// </summary>
internal sealed class SimNetwork(Timeline line, FaultModel faults)
{
    public FaultModel Faults => faults;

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
        if (faults.IsPartitioned(from, to) || faults.Loses()) return;
        line.After(faults.Delay(), to, receive);
    }

    private sealed class Call<T>(SimNetwork network, SimProcess from, SimProcess to, string step, Func<Task<T>> serve)
    {
        private readonly TaskCompletionSource<T> _response = new();
        private CancellationTokenRegistration _cancelling;
        private TimeSpan _deadline;
        private bool _isTimeoutScheduled;

        public Task<T> StartAsync(TimeSpan timeout, CancellationToken cancellationToken)
        {
            cancellationToken.ThrowIfCancellationRequested();
            // The task of a crashed process never completes, so none of its code continues.
            if (network.Faults.Crashes(from, $"before {step}")) return _response.Task;
            _cancelling = cancellationToken.UnsafeRegister(
                static (call, token) => ((Call<T>)call!)._response.TrySetCanceled(token), this);
            _deadline = from.Line.Now + timeout;
            Request();
            if (network.Faults.Repeats()) Request();
            return _response.Task;
        }

        private void Request()
        {
            if (network.Faults.IsPartitioned(from, to) || network.Faults.Loses()) ScheduleTimeout();
            else from.Line.After(network.Faults.Delay(), null, Arrive);
        }

        // The timeout is scheduled only when needed. Scheduling it for every call would make up a fifth of all events.
        private void ScheduleTimeout()
        {
            if (!_isTimeoutScheduled) from.After(_deadline - from.Line.Now, () => Fail("timed out"));
            _isTimeoutScheduled = true;
        }

        private void Arrive()
        {
            if (!to.IsAlive)
            {
                from.After(network.Faults.Delay(), () => Fail("connection refused", new SocketException(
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
                if (network.Faults.Crashes(to, $"before handling {step}")) return;
                var serving = serve();
                if (!serving.IsCompleted) ScheduleTimeout();
                var served = await serving;
                if (network.Faults.Crashes(from, $"after {step}")) return;
                if (network.Faults.Crashes(to, $"after handling {step}")) return;
                isAnswered = Reply(() => _response.TrySetResult(served));
            }
            catch (IOException exception)
            {
                isAnswered = Reply(() => _response.TrySetException(exception));
            }
            finally
            {
                if (!isAnswered) ScheduleTimeout();
            }
        }

        /// <summary>Sends the response and returns whether it will arrive before the timeout.</summary>
        private bool Reply(Action reply)
        {
            if (network.Faults.IsPartitioned(from, to) || network.Faults.Loses()) return false;
            var delay = network.Faults.Delay();
            from.After(delay, () =>
            {
                reply();
                _cancelling.Unregister();
            });
            return from.Line.Now + delay < _deadline;
        }

        private void Fail(string why, Exception? inner = null)
        {
            if (_response.TrySetException(new IOException($"{step}: {why}", inner))) _cancelling.Unregister();
        }
    }
}
