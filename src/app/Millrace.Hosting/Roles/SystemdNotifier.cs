using System.Globalization;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using System.Text;

namespace Millrace.Hosting.Roles;

/// <summary>
/// Sends ready, stopping and watchdog notifications to systemd (sd_notify). Units of type <c>notify</c> wait for the
/// ready notification. With <c>WatchdogSec=</c>, systemd restarts a process that hangs.
/// </summary>
internal sealed partial class SystemdNotifier : IDisposable
{
    private const int AbortSignal = 6;
    private const int DefaultAction = 0;

    private readonly Socket? _socket;
    private readonly UnixDomainSocketEndPoint? _supervisor;
    private readonly ITimer? _watchdog;

    /// <summary>
    /// Reads the notification socket from the environment. If there is none, the instance does nothing.
    /// </summary>
    public SystemdNotifier(TimeProvider time)
    {
        if (Environment.GetEnvironmentVariable("NOTIFY_SOCKET") is not { Length: > 1 } address) return;
        // A leading '@' denotes the abstract socket namespace.
        _supervisor = new UnixDomainSocketEndPoint(address[0] == '@' ? '\0' + address[1..] : address);
        _socket = new Socket(AddressFamily.Unix, SocketType.Dgram, ProtocolType.Unspecified);
        var watchdog = Environment.GetEnvironmentVariable("WATCHDOG_USEC");
        if (!long.TryParse(watchdog, CultureInfo.InvariantCulture, out var limit)) return;
        // systemd ends a hung process with SIGABRT, but the runtime's own handler lets the process continue.
        _ = signal(AbortSignal, DefaultAction);
        // The timer runs on the thread pool that serves requests, so notifications stop if the pool hangs.
        var interval = TimeSpan.FromMicroseconds(limit / 3.0);
        _watchdog = time.CreateTimer(_ => Send("WATCHDOG=1"), null, interval, interval);
    }

    /// <summary>Reports that the service is accepting requests.</summary>
    public void NotifyReady()
    {
        Send("STATUS=");
        Send("READY=1");
    }

    /// <summary>
    /// Ends the unit's startup while the database is down, so that neither a boot nor a package upgrade waits for it.
    /// <c>systemctl status</c> shows the reason until the service accepts requests.
    /// </summary>
    public void NotifyWaiting(string reason) =>
        Send($"READY=1\nSTATUS=Waiting for the database. {reason.ReplaceLineEndings(" ")}");

    /// <summary>Reports that the service is shutting down.</summary>
    public void NotifyStopping() => Send("STOPPING=1");

    public void Dispose()
    {
        _watchdog?.Dispose();
        _socket?.Dispose();
    }

    private void Send(string state)
    {
        try
        {
            _socket?.SendTo(Encoding.UTF8.GetBytes(state), _supervisor!);
        }
        catch (Exception exception) when (exception is SocketException or ObjectDisposedException)
        {
            // If the supervisor is gone, the notification is not needed.
        }
    }

    [LibraryImport("libc")]
    private static partial nint signal(int number, nint handler);
}
