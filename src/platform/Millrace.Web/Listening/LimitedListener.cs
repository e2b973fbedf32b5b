using System.Globalization;
using System.Net;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.Extensions.Logging;

namespace Millrace.Web.Listening;

/// <summary>
/// Keeps connections from using up the process's file descriptors, without which the runtime aborts. At the limit, new
/// connections wait in the backlog while the oldest one is closed after its current request. Kestrel's own limit is not
/// enough: it accepts a whole burst before it closes the excess, and it lets idle connections lock everyone out.
/// </summary>
internal sealed partial class LimitedListener(IConnectionListener inner, ILogger log) : IConnectionListener
{
    // Assemblies, databases, the directories of the object store, and kernels.
    private const int ReservedFiles = 640;

    // The client's socket, and a source or a cache file.
    private const int FilesPerConnection = 2;
    private const int ConnectionsMin = 32;

    private static readonly TimeSpan CloseWait = TimeSpan.FromMilliseconds(20);
    private static readonly int FilesMax = ReadFileLimit();
    private static readonly int Limit = Math.Max(ConnectionsMin, (FilesMax - ReservedFiles) / FilesPerConnection);

#pragma warning disable CA2213 // Connections release their slots after the listener is disposed.
    private readonly SemaphoreSlim _slots = new(Limit);
#pragma warning restore CA2213
    private readonly LinkedList<ConnectionContext> _closable = [];
    private volatile bool _isUnbound;
    private bool _hasWarned;

    public EndPoint EndPoint => inner.EndPoint;

    public async ValueTask<ConnectionContext?> AcceptAsync(CancellationToken cancellationToken = default)
    {
        if (await inner.AcceptAsync(cancellationToken) is not { } connection) return null;
        for (var wait = TimeSpan.Zero; !await _slots.WaitAsync(wait, cancellationToken); wait = CloseWait)
        {
            // Shutdown waits for this method.
            if (_isUnbound) return connection;
            // The newest connections may not have sent their first request yet.
            if (_closable.Count > Limit / 2 || wait > TimeSpan.Zero) CloseOldest();
        }
        var node = new LinkedListNode<ConnectionContext>(connection);
        lock (_closable) _closable.AddLast(node);
        connection.ConnectionClosed.Register(() => Release(node));
        return connection;
    }

    public ValueTask UnbindAsync(CancellationToken cancellationToken = default)
    {
        _isUnbound = true;
        return inner.UnbindAsync(cancellationToken);
    }

    public ValueTask DisposeAsync() => inner.DisposeAsync();

    private void CloseOldest()
    {
        if (!_hasWarned) LogLimitReached(log, EndPoint, Limit, FilesMax);
        _hasWarned = true;
        ConnectionContext? oldest;
        lock (_closable)
        {
            oldest = _closable.First?.Value;
            if (oldest is not null) _closable.RemoveFirst();
        }
        oldest?.Features.Get<IConnectionLifetimeNotificationFeature>()?.RequestClose();
    }

    private void Release(LinkedListNode<ConnectionContext> node)
    {
        lock (_closable) node.List?.Remove(node);
        _slots.Release();
    }

    // The runtime has already raised the soft limit, which is the first number, to the hard limit.
    private static int ReadFileLimit()
    {
        const string Name = "Max open files";
        if (!OperatingSystem.IsLinux()) return int.MaxValue;
        var row = File.ReadLines("/proc/self/limits").First(line => line.StartsWith(Name, StringComparison.Ordinal));
        var soft = row[Name.Length..].TrimStart().Split(' ')[0];
        return int.TryParse(soft, CultureInfo.InvariantCulture, out var limit) ? limit : int.MaxValue;
    }

    [LoggerMessage(3002, LogLevel.Warning,
        "{Address} has reached {Connections} connections, the most that a limit of {Files} open files allows. The "
        + "oldest connections are now closed early. Raise the hard limit to 65536 (ulimit -n or LimitNOFILE).")]
    private static partial void LogLimitReached(ILogger log, EndPoint address, int connections, int files);
}
