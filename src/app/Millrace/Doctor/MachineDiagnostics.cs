using System.Net;
using System.Net.Sockets;
using System.Runtime.InteropServices;

namespace Millrace.Doctor;

/// <summary>Checks the host prerequisites for starting a role: the C library and the listen addresses.</summary>
internal static partial class MachineDiagnostics
{
    private static readonly string[] WildcardHosts = ["*", "+", "0.0.0.0", "[::]"];

    /// <summary>Checks the glibc version.</summary>
    public static Finding CheckLibrary()
    {
        try
        {
            return LibraryVersion.Evaluate(Marshal.PtrToStringUTF8(GetLibcVersion()));
        }
        catch (Exception exception) when (exception is DllNotFoundException or EntryPointNotFoundException)
        {
            return LibraryVersion.Evaluate(null);
        }
    }

    /// <summary>Reports the .NET runtime, which a package includes and which security advisories name.</summary>
    public static Finding DescribeRuntime() => Finding.Ok("runtime", RuntimeInformation.FrameworkDescription);

    /// <summary>Checks that each listen URL is available by binding to it briefly.</summary>
    /// <param name="urls">URLs in the format of a role's <c>--urls</c> option.</param>
    public static IEnumerable<Finding> CheckAddresses(IEnumerable<string> urls) => urls.Select(url =>
    {
        try
        {
            return CheckBind(url, BindingAddress.Parse(url));
        }
        catch (FormatException)
        {
            return Finding.Error("address", $"'{url}' is not a valid listen URL. Example: http://0.0.0.0:8080");
        }
    });

    private static Finding CheckBind(string url, BindingAddress address)
    {
        try
        {
            using var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
            socket.Bind(new IPEndPoint(ResolveAddress(address.Host), address.Port));
            socket.Listen();
            return Finding.Ok("address", $"{url} is free");
        }
        catch (SocketException exception)
        {
            return Finding.Error("address", $"{url} {DescribeError(exception, address.Port)}");
        }
    }

    private static IPAddress ResolveAddress(string host) => WildcardHosts.Contains(host) ? IPAddress.IPv6Any
        : IPAddress.TryParse(host, out var address) ? address : Dns.GetHostAddresses(host)[0];

    private static string DescribeError(SocketException exception, int port) => exception.SocketErrorCode switch
    {
        SocketError.AddressAlreadyInUse =>
            $"is in use. Find the process with \"ss -ltnp 'sport = :{port}'\" and stop it, or use another port",
        SocketError.AccessDenied => "requires root. Use port 1024 or higher behind a reverse proxy",
        SocketError.AddressNotAvailable =>
            "is not a local address. List the addresses with 'ip address', or use 0.0.0.0 for all interfaces",
        _ => $"could not be bound: {exception.Message}",
    };

    [LibraryImport("libc.so.6", EntryPoint = "gnu_get_libc_version")]
    private static partial nint GetLibcVersion();
}
