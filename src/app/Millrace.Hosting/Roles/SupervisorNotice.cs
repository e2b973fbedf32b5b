using System.Globalization;
using System.Net.Sockets;
using System.Text;

namespace Millrace.Hosting.Roles;

/// <summary>
/// Tells systemd, where it started this process, that the service is ready, stops, and still runs (sd_notify). Units of
/// type <c>notify</c> wait for the first; with <c>WatchdogSec=</c> a process that stands still is started again.
/// </summary>
internal sealed class SupervisorNotice : IDisposable
{
    private readonly Socket? _socket;
    private readonly UnixDomainSocketEndPoint? _supervisor;
    private readonly ITimer? _watchdog;

    /// <summary>Reads the environment: without a supervisor this does nothing.</summary>
    /// <param name="time">Of the watchdog.</param>
    public SupervisorNotice(TimeProvider time)
    {
        if (Environment.GetEnvironmentVariable("NOTIFY_SOCKET") is not { Length: > 1 } address) return;
        // '@' stands for the name space without files.
        _supervisor = new UnixDomainSocketEndPoint(address[0] == '@' ? '\0' + address[1..] : address);
        _socket = new Socket(AddressFamily.Unix, SocketType.Dgram, ProtocolType.Unspecified);
        var watchdog = Environment.GetEnvironmentVariable("WATCHDOG_USEC");
        if (!long.TryParse(watchdog, CultureInfo.InvariantCulture, out var limit)) return;
        // The timer's thread is of the pool that serves requests: where that is stuck, no notification goes out.
        var interval = TimeSpan.FromMicroseconds(limit / 3.0);
        _watchdog = time.CreateTimer(_ => Tell("WATCHDOG=1"), null, interval, interval);
    }

    /// <summary>The service serves.</summary>
    public void Ready() => Tell("READY=1");

    /// <summary>The service drains and ends.</summary>
    public void Stopping() => Tell("STOPPING=1");

    public void Dispose()
    {
        _watchdog?.Dispose();
        _socket?.Dispose();
    }

    private void Tell(string state)
    {
        try
        {
            _socket?.SendTo(Encoding.ASCII.GetBytes(state), _supervisor!);
        }
        catch (Exception exception) when (exception is SocketException or ObjectDisposedException)
        {
            // A supervisor that is gone waits for nothing.
        }
    }
}
