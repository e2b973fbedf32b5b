using System.ComponentModel;
using System.Runtime.InteropServices;
using Millrace.Kernel.Sandbox;

namespace Millrace.Kernel.Frames;

/// <summary>
/// File descriptor 0 as the socket that it is: blocking reads and writes and nothing else. The runtime's own streams
/// and sockets would open files, threads and event queues of their own, which the sandbox forbids.
/// </summary>
internal static partial class StandardInput
{
    private const int Descriptor = 0;
    private const int Interrupted = 4;
    private const int SignalNoPipe = 0x4000;

    /// <summary>Whether something comes within a time, or the other end closes.</summary>
    public static bool HasMore(TimeSpan time)
    {
        var input = new Posix.PollDescriptor { Descriptor = Descriptor, Events = Posix.PollIn };
        return Posix.poll(ref input, 1, (int)time.TotalMilliseconds) != 0;
    }

    /// <summary>Fills the target.</summary>
    /// <returns>False when the other end was closed before it was full.</returns>
    public static unsafe bool Fill(Span<byte> target)
    {
        while (target.Length > 0)
        {
            nint count;
            fixed (byte* start = target) count = recv(Descriptor, start, (nuint)target.Length, 0);
            if (count == 0) return false;
            if (count > 0) target = target[(int)count..];
            else RequireInterrupted();
        }
        return true;
    }

    /// <summary>Writes all of both, in one call where the socket takes them: the other end wakes up once.</summary>
    public static unsafe void Write(ReadOnlySpan<byte> head, ReadOnlySpan<byte> body)
    {
        var parts = stackalloc Part[2];
        while (head.Length + body.Length > 0)
        {
            nint count;
            fixed (byte* headStart = head, bodyStart = body)
            {
                parts[0] = new Part(headStart, (nuint)head.Length);
                parts[1] = new Part(bodyStart, (nuint)body.Length);
                var message = new Message { Parts = parts, PartCount = 2 };
                count = sendmsg(Descriptor, &message, SignalNoPipe);
            }
            if (count <= 0)
            {
                RequireInterrupted();
                continue;
            }
            var ofHead = (int)Math.Min(count, head.Length);
            head = head[ofHead..];
            body = body[((int)count - ofHead)..];
        }
    }

    private static void RequireInterrupted()
    {
        var error = Marshal.GetLastPInvokeError();
        if (error != Interrupted) throw new Win32Exception(error, "The socket to the worker broke.");
    }

    [LibraryImport("libc", SetLastError = true)]
    private static unsafe partial nint recv(int descriptor, byte* buffer, nuint count, int flags);

    [LibraryImport("libc", SetLastError = true)]
    private static unsafe partial nint sendmsg(int descriptor, Message* message, int flags);

    /// <summary>struct iovec.</summary>
    [StructLayout(LayoutKind.Sequential)]
    private readonly unsafe struct Part(byte* start, nuint length)
    {
        public readonly byte* Start = start;
        public readonly nuint Length = length;
    }

    /// <summary>struct msghdr.</summary>
    [StructLayout(LayoutKind.Sequential)]
    private unsafe struct Message
    {
        public void* Name;
        public uint NameLength;
        public Part* Parts;
        public nuint PartCount;
        public void* Control;
        public nuint ControlLength;
        public int Flags;
    }
}
