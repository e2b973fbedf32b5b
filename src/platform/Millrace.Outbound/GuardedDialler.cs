using System.Net;
using System.Net.Sockets;
using Millrace.Core.Outbound;

namespace Millrace.Outbound;

/// <summary>
/// The addresses of a host, as DNS says now; empty or a <see cref="SocketException"/> when it knows none.
/// </summary>
public delegate Task<IPAddress[]> ResolveHost(string host, CancellationToken cancellationToken);

/// <summary>
/// Opens connections to allowed addresses only. A name is resolved once, its addresses are checked, and one of these
/// very addresses is dialled: a name that changes its mind in between has no in-between.
/// </summary>
/// <param name="allows">Which addresses are allowed.</param>
/// <param name="addressesMax">How many of a name are tried.</param>
/// <param name="resolve">Asks DNS.</param>
/// <param name="time">Of the pause between two of them.</param>
internal sealed class GuardedDialler(
    Func<IPAddress, bool> allows, int addressesMax, ResolveHost resolve, TimeProvider time)
{
    /// <summary>How long an address may be silent until the next is tried beside it (RFC 8305, section 5).</summary>
    private static readonly TimeSpan AttemptDelay = TimeSpan.FromMilliseconds(250);

    /// <summary>Connects to a host; the caller's token is the limit.</summary>
    /// <exception cref="ForbiddenAddressException">None of its addresses is allowed; nothing was dialled.</exception>
    /// <exception cref="SocketException">The name is unknown, or none of its addresses answers.</exception>
    public async Task<Stream> DialAsync(DnsEndPoint host, CancellationToken cancellationToken)
    {
        var known = IPAddress.TryParse(host.Host.Trim('[', ']'), out var literal)
            ? [literal]
            : await resolve(host.Host, cancellationToken);
        if (known.Length == 0) throw new SocketException((int)SocketError.HostNotFound);
        var allowed = InTurn(known.Where(allows)).Take(addressesMax).ToList();
        if (allowed.Count == 0) throw new ForbiddenAddressException(host.Host, AddressKinds.Of(known[0]));
        return await DialAnyAsync(allowed, host.Port, cancellationToken);
    }

    // The families alternate, the resolver's first one first: where one of them leads nowhere, the second try is of the
    // other.
    private static IEnumerable<IPAddress> InTurn(IEnumerable<IPAddress> addresses) => addresses
        .GroupBy(address => address.AddressFamily).SelectMany(family => family.Index())
        .OrderBy(address => address.Index).Select(address => address.Item);

    private async Task<Stream> DialAnyAsync(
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
                if (await FirstAsync(attempts, hasMore: next < addresses.Count, stop.Token) is not { } ended) continue;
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

    /// <returns>The first attempt that ends; null when it is time for the next one.</returns>
    private async Task<Task<Socket>?> FirstAsync(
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

    // Another was first; this one may have come through as well.
    private static async Task CloseAsync(Task<Socket> attempt)
    {
        try
        {
            (await attempt).Dispose();
        }
        catch (Exception exception) when (exception is SocketException or OperationCanceledException)
        {
            // It did not.
        }
    }
}

/// <summary>A host has no address that may be dialled.</summary>
/// <param name="host">Its name.</param>
/// <param name="kind">What its first address is for.</param>
public sealed class ForbiddenAddressException(string host, AddressKind kind)
    : IOException($"'{host}' has no address that may be dialled; its first is of kind {kind}.")
{
    /// <summary>What its first address is for.</summary>
    public AddressKind Kind { get; } = kind;
}
