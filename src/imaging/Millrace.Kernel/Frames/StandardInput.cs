using System.ComponentModel;
using System.Runtime.InteropServices;
using Millrace.Kernel.Sandbox;

namespace Millrace.Kernel.Frames;

/// <summary>
/// Blocking reads and writes on the socket at file descriptor 0. The .NET stream and socket classes are avoided because
/// they create files, threads and event queues, which the sandbox forbids.
/// </summary>
internal static partial class StandardInput
{
    private const int Descriptor = 0;
    private const int Interrupted = 4;
    private const int SignalNoPipe = 0x4000;

    /// <summary>
    /// Waits for input. Returns true if data arrives or the peer closes the socket before the timeout.
    /// </summary>
    public static bool WaitForInput(TimeSpan time)
    {
        var input = new Posix.PollDescriptor { Descriptor = Descriptor, Events = Posix.PollIn };
        return Posix.poll(ref input, 1, (int)time.TotalMilliseconds) != 0;
    }

    /// <summary>Reads until the buffer is full.</summary>
    /// <returns>False if the peer closed the socket first.</returns>
    public static unsafe bool TryReadExactly(Span<byte> target)
    {
        while (target.Length > 0)
        {
            nint count;
            fixed (byte* start = target) count = recv(Descriptor, start, (nuint)target.Length, 0);
            if (count == 0) return false;
            if (count > 0) target = target[(int)count..];
            else ThrowUnlessInterrupted();
        }
        return true;
    }

    /// <summary>
    /// Writes both buffers, in a single system call if possible, so that the peer wakes up only once.
    /// </summary>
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
                ThrowUnlessInterrupted();
                continue;
            }
            var ofHead = (int)Math.Min(count, head.Length);
            head = head[ofHead..];
            body = body[((int)count - ofHead)..];
        }
    }

    private static void ThrowUnlessInterrupted()
    {
        var error = Marshal.GetLastPInvokeError();
        if (error != Interrupted) throw new Win32Exception(error, "The connection to the worker failed.");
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
