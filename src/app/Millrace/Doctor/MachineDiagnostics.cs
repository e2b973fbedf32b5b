using System.Net;
using System.Net.Sockets;
using System.Runtime.InteropServices;

namespace Millrace.Doctor;

/// <summary>Looks at what a machine must give before a role can start: C library, and addresses to listen at.</summary>
internal static partial class MachineDiagnostics
{
    private static readonly string[] Everywhere = ["*", "+", "0.0.0.0", "[::]"];

    /// <summary>The C library.</summary>
    public static Finding Library()
    {
        try
        {
            return LibraryVersion.Judge(Marshal.PtrToStringUTF8(TellVersion()));
        }
        catch (Exception exception) when (exception is DllNotFoundException or EntryPointNotFoundException)
        {
            return LibraryVersion.Judge(null);
        }
    }

    /// <summary>Takes each address for a moment, as a role would.</summary>
    /// <param name="urls">As <c>--urls</c> of a role has them.</param>
    public static IEnumerable<Finding> Addresses(IEnumerable<string> urls) => urls.Select(url =>
    {
        try
        {
            return Take(url, BindingAddress.Parse(url));
        }
        catch (FormatException)
        {
            return Finding.Bad("address", $"'{url}' is none; write for example http://0.0.0.0:8080");
        }
    });

    private static Finding Take(string url, BindingAddress address)
    {
        try
        {
            using var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
            socket.Bind(new IPEndPoint(AddressOf(address.Host), address.Port));
            socket.Listen();
            return Finding.Well("address", $"{url} is free");
        }
        catch (SocketException exception)
        {
            return Finding.Bad("address", $"{url} {ReasonOf(exception, address.Port)}");
        }
    }

    private static IPAddress AddressOf(string host) => Everywhere.Contains(host) ? IPAddress.IPv6Any
        : IPAddress.TryParse(host, out var address) ? address : Dns.GetHostAddresses(host)[0];

    private static string ReasonOf(SocketException exception, int port) => exception.SocketErrorCode switch
    {
        SocketError.AddressAlreadyInUse =>
            $"is taken by another process: ss -ltnp 'sport = :{port}' names it; end it, or take another port",
        SocketError.AccessDenied => "is for root alone: take a port from 1024 on, and put a proxy before it",
        SocketError.AddressNotAvailable => "is no address of this machine; ip address lists them, 0.0.0.0 is all",
        _ => $"cannot be listened at: {exception.Message}",
    };

    [LibraryImport("libc.so.6", EntryPoint = "gnu_get_libc_version")]
    private static partial nint TellVersion();
}
