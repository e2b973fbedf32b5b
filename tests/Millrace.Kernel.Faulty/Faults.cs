using System.Runtime.InteropServices;
using System.Text;

namespace Millrace.Kernel.Faulty;

/// <summary>
/// Simulates decoder failures that a malicious image could cause. A fault is injected if fault injection is enabled and
/// the image ends with <c>MILLRACE-FAULT:name</c>. Decoders ignore this suffix, so the image remains valid. A fault
/// whose name starts with <c>next-</c> applies only to the second and later results of a request.
/// </summary>
internal static unsafe partial class Faults
{
    private const int TailBytes = 64;
    private static readonly byte[] Marker = "MILLRACE-FAULT:"u8.ToArray();
    private const string Next = "next-";
    private static readonly bool IsEnabled = Environment.GetEnvironmentVariable(KernelHost.FaultSwitch) is not null;

    private static ReadOnlyMemory<byte> PreviousSource;

    public static void OnImage(ReadOnlyMemory<byte> source)
    {
        if (!IsEnabled) return;
        var isNext = source.Equals(PreviousSource);
        PreviousSource = source;
        var tail = source.Span[Math.Max(0, source.Length - TailBytes)..];
        var at = tail.LastIndexOf(Marker);
        if (at < 0) return;
        var fault = Encoding.ASCII.GetString(tail[(at + Marker.Length)..]);
        if (!fault.StartsWith(Next, StringComparison.Ordinal)) Inject(fault);
        else if (isNext) Inject(fault[Next.Length..]);
    }

    private static void Inject(string fault)
    {
        switch (fault)
        {
            case "crash":
                *(byte*)0x0000_7FFF_FFFF_F000 = 1;
                break;
            case "exit":
                Environment.Exit(3);
                break;
            case "hang":
                new ManualResetEvent(false).WaitOne();
                break;
            case "spin":
                Spin();
                break;
            case "memory":
                ExhaustMemory();
                break;
            case "babble":
                Send(Encoding.ASCII.GetBytes(new string('x', 256)));
                break;
            case "flood":
                Flood();
                break;
            default:
                EscapeProbe.Try(fault);
                break;
        }
    }

    private static void Spin()
    {
        while (true) Thread.SpinWait(1_000_000);
    }

    // The larger request fails first, so the runtime always has memory left to report the failure.
    private static void ExhaustMemory()
    {
        const int blockBytes = 16 << 20;
        while (true)
        {
            NativeMemory.Free(NativeMemory.Alloc(4 * blockBytes));
            new Span<byte>(NativeMemory.Alloc(blockBytes), blockBytes).Fill(1);
        }
    }

    private static void Flood()
    {
        var line = new string('e', 1000);
        for (var i = 0; i < 10_000; i++) Console.Error.WriteLine(line);
    }

    private static void Send(byte[] bytes)
    {
        fixed (byte* start = bytes) _ = send(0, start, (nuint)bytes.Length, 0);
    }

    [LibraryImport("libc")]
    private static partial nint send(int descriptor, byte* buffer, nuint count, int flags);
}
