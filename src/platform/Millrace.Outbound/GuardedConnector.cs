using System.Net;
using System.Net.Sockets;
using Millrace.Core.Outbound;

namespace Millrace.Outbound;

/// <summary>
/// Resolves a host name. For an unknown host, returns an empty array or throws <see cref="SocketException"/>.
/// </summary>
public delegate Task<IPAddress[]> ResolveHost(string host, CancellationToken cancellationToken);

/// <summary>
/// Opens connections only to allowed IP addresses. The host name is resolved once, and the connection uses one of the
/// validated addresses, which prevents DNS rebinding.
/// </summary>
/// <param name="addressesMax">The maximum number of addresses to try per host.</param>
internal sealed class GuardedConnector(
    Func<IPAddress, bool> allows, int addressesMax, ResolveHost resolve, TimeProvider time)
{
    /// <summary>The delay before the next address is tried in parallel (RFC 8305, section 5).</summary>
    private static readonly TimeSpan AttemptDelay = TimeSpan.FromMilliseconds(250);

    /// <summary>Connects to a host. The only timeout is the caller's cancellation token.</summary>
    /// <exception cref="ForbiddenAddressException">
    /// None of the host's addresses is allowed. No connection was attempted.
    /// </exception>
    /// <exception cref="SocketException">The host name is unknown, or all connection attempts failed.</exception>
    public async Task<Stream> ConnectToHostAsync(DnsEndPoint host, CancellationToken cancellationToken)
    {
        var known = IPAddress.TryParse(host.Host.Trim('[', ']'), out var literal)
            ? [literal]
            : await resolve(host.Host, cancellationToken);
        if (known.Length == 0) throw new SocketException((int)SocketError.HostNotFound);
        var allowed = InterleaveFamilies(known.Where(allows)).Take(addressesMax).ToList();
        if (allowed.Count == 0) throw new ForbiddenAddressException(host.Host, AddressKinds.Classify(known[0]));
        return await ConnectToAnyAsync(allowed, host.Port, cancellationToken);
    }

    // Alternate between IPv4 and IPv6, starting with the resolver's first result. If one address family is unreachable,
    // the second attempt uses the other.
    private static IEnumerable<IPAddress> InterleaveFamilies(IEnumerable<IPAddress> addresses) => addresses
        .GroupBy(address => address.AddressFamily).SelectMany(family => family.Index())
        .OrderBy(address => address.Index).Select(address => address.Item);

    private async Task<Stream> ConnectToAnyAsync(
        List<IPAddress> addresses, int port, CancellationToken cancellationToken)
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var attempts = new List<Task<Socket>>();
        try
        {
            SocketException? last = null;
            for (var next = 0; next < addresses.Count || attempts.Count > 0;)
            {
                if (next < addresses.Count) attempts.Add(ConnectAsync(addresses[next++], port, stop.Token));
                if (await WaitForFirstAsync(attempts, hasMore: next < addresses.Count, stop.Token) is not { } ended)
                    continue;
                attempts.Remove(ended);
                try
                {
                    return new NetworkStream(await ended, ownsSocket: true);
                }
                catch (SocketException exception)
                {
                    last = exception;
                }
            }
            throw last!;
        }
        finally
        {
            await stop.CancelAsync();
            foreach (var attempt in attempts) await CloseAsync(attempt);
        }
    }

    /// <summary>
    /// Waits for the first attempt to finish. Returns null if the delay before the next attempt expires first.
    /// </summary>
    private async Task<Task<Socket>?> WaitForFirstAsync(
        List<Task<Socket>> attempts, bool hasMore, CancellationToken cancellationToken)
    {
        if (!hasMore) return await Task.WhenAny(attempts);
        using var ended = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var pause = Task.Delay(AttemptDelay, time, ended.Token);
        var first = await Task.WhenAny([pause, .. attempts]);
        await ended.CancelAsync();
        cancellationToken.ThrowIfCancellationRequested();
        return first as Task<Socket>;
    }

    private static async Task<Socket> ConnectAsync(IPAddress address, int port, CancellationToken cancellationToken)
    {
        var socket = new Socket(address.AddressFamily, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        try
        {
            await socket.ConnectAsync(new IPEndPoint(address, port), cancellationToken);
            return socket;
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    // Closes an unused attempt, which may also have connected.
    private static async Task CloseAsync(Task<Socket> attempt)
    {
        try
        {
            (await attempt).Dispose();
        }
        catch (Exception exception) when (exception is SocketException or OperationCanceledException)
        {
            // The attempt failed or was canceled, so there is no socket to close.
        }
    }
}

/// <summary>Thrown when a host has no allowed IP address.</summary>
public sealed class ForbiddenAddressException(string host, AddressKind kind)
    : IOException(
        $"The host '{host}' does not resolve to an allowed IP address. Its first address is classified as {kind}.")
{
    /// <summary>The classification of the host's first IP address.</summary>
    public AddressKind Kind { get; } = kind;
}
