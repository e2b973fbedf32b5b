using System.Globalization;
using System.Runtime.InteropServices;
using Millrace.Metering.Journal;
using Millrace.Testing;

namespace Millrace.Metering.Tests.Journal;

/// <summary>Flushes a journal file on a thread whose <c>msync</c> behaves as with larger memory pages.</summary>
public sealed partial class PageSizeTests
{
    [Theory]
    [InlineData(4 << 10)]
    [InlineData(16 << 10)]
    [InlineData(64 << 10)]
    public void Flush_WithAnyPageSize_KeepsEveryRecord(int pageBytes)
    {
        const int Epoch = 7;
        const int Records = 40;
        using var folder = new TemporaryDirectory();
        using var file = JournalFile.Create(folder.Path, 1, 256 << 10);
        file.WriteHeader(Epoch, 1);

        // New threads inherit the filter, so this thread must not run a task or its continuation.
        Exception? failure = null;
        var thread = new Thread(() => failure = Record.Exception(WriteRecords));
        thread.Start();
        thread.Join();

        Assert.Null(failure);
        using var scanner = JournalScanner.Open(folder.Path, 1, Epoch)!;
        for (var sequence = 1; sequence <= Records; sequence++) Assert.True(scanner.MoveNext());

        void WriteRecords()
        {
            RejectUnalignedFlushes(FindMapping(JournalFile.GetPath(folder.Path, 1)), (uint)pageBytes - 1);
            var frame = new byte[JournalFrame.BytesMax];
            for (var sequence = 1; sequence <= Records; sequence++)
            {
                var length = JournalFrame.Write(frame, Epoch, sequence, Recorder.CreateRecord("t", Recorder.Noon), 0);
                file.Append(frame.AsSpan(0, length));
                file.AdvanceToNextPage();
                file.Flush(file.Bytes);
            }
        }
    }

    private static ulong FindMapping(string path)
    {
        var line = File.ReadLines("/proc/self/maps").First(each => each.EndsWith(path, StringComparison.Ordinal));
        return ulong.Parse(line.Split('-')[0], NumberStyles.HexNumber, CultureInfo.InvariantCulture);
    }

    // The filter returns EINVAL unless the address is a whole number of pages after the start of the mapping.
    private static unsafe void RejectUnalignedFlushes(ulong mapping, uint mask)
    {
        const int SetNoNewPrivileges = 38;
        const int SetSeccomp = 22;
        const int FilterMode = 2;
        const ushort Load = 0x20;
        const ushort And = 0x54;
        const ushort JumpIfEqual = 0x15;
        const ushort Return = 0x06;
        const uint FirstArgument = 16;
        const uint InvalidArgument = 0x0005_0016;
        const uint Allow = 0x7FFF_0000;
        var msync = RuntimeInformation.ProcessArchitecture == Architecture.Arm64 ? 227u : 26u;
        var filter = stackalloc Instruction[]
        {
            new(Load, 0, 0, 0), new(JumpIfEqual, 0, 4, msync),
            new(Load, 0, 0, FirstArgument), new(And, 0, 0, mask), new(JumpIfEqual, 1, 0, (uint)mapping & mask),
            new(Return, 0, 0, InvalidArgument), new(Return, 0, 0, Allow),
        };
        var program = stackalloc nint[] { 7, (nint)filter };
        Assert.Equal(0, prctl(SetNoNewPrivileges, 1, 0, 0, 0));
        Assert.Equal(0, prctl(SetSeccomp, FilterMode, (nint)program, 0, 0));
    }

    [LibraryImport("libc")]
    private static partial int prctl(int option, nint second, nint third, nint fourth, nint fifth);

    private readonly record struct Instruction(ushort Code, byte SkipIfTrue, byte SkipIfFalse, uint Value);
}
