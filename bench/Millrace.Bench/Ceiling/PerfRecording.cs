using System.Diagnostics;
using System.Runtime.InteropServices;

namespace Millrace.Bench.Ceiling;

/// <summary>Samples the stacks of running processes with Linux's <c>perf</c>, which needs root.</summary>
internal static class PerfRecording
{
    /// <summary>The CPU time that one sample stands for.</summary>
    public const int PeriodMicroseconds = 500;

    private const int StackBytes = 32 * 1024;

    // The following values are from linux/perf_event.h and perf's description of its file format.
    private const int DataSectionOffset = 40;
    private const uint LostRecord = 2;
    private const uint ThrottleRecord = 5;
    private const uint SampleRecord = 9;
    private const int AttributesOffset = 24;
    private const int SampleTypeOffset = 24;

    // IP, TID, CALLCHAIN, REGS_USER and STACK_USER, and optionally TIME, ADDR and DATA_SRC.
    private const ulong RequiredFields = 0x3023;
    private const ulong TimeAndAddressFields = 0xC;
    private const ulong DataSourceField = 0x8000;

    /// <summary>Samples the processes while the work runs, and writes the samples to a file.</summary>
    public static async Task RecordAsync(
        int[] processIds, string path, Func<Task> work, CancellationToken cancellationToken)
    {
        var registers = RuntimeInformation.OSArchitecture == Architecture.Arm64 ? "x29,sp" : "bp,sp";
        // perf starts the shell when it is ready to sample, and stops when the shell has read the end of its input.
        string[] arguments =
        [
            "record", "--event=cpu-clock:uk", $"--count={PeriodMicroseconds * 1000}", "--mmap-pages=64M",
            $"--call-graph=dwarf,{StackBytes}", $"--user-regs={registers}", "--no-buildid", "--no-buildid-cache",
            "--no-bpf-event", $"--output={path}", $"--pid={string.Join(',', processIds)}",
            "--", "sh", "-c", "echo; cat",
        ];
        using var perf = Process.Start(new ProcessStartInfo("perf", arguments)
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        })!;
        var errors = perf.StandardError.ReadToEndAsync(CancellationToken.None);
        try
        {
            if (await perf.StandardOutput.ReadLineAsync(cancellationToken) is not null) await work();
        }
        finally
        {
            perf.StandardInput.Close();
            await perf.WaitForExitAsync(CancellationToken.None);
        }
        if (perf.ExitCode != 0) throw new IOException($"perf failed. It must run as root. {await errors}");
    }

    /// <exception cref="InvalidDataException">Samples are missing, or have an unknown layout.</exception>
    public static IEnumerable<StackSample> Read(string path)
    {
        using var file = new BinaryReader(File.OpenRead(path));
        var stream = file.BaseStream;
        var unusedFields = CountUnusedFields(file);
        stream.Position = DataSectionOffset;
        var next = file.ReadInt64();
        var end = next + file.ReadInt64();
        while (next < end)
        {
            stream.Position = next;
            var type = file.ReadUInt32();
            file.ReadUInt16();
            next += file.ReadUInt16();
            if (type is LostRecord or ThrottleRecord)
                throw new InvalidDataException($"perf lost samples in {path}. Run the benchmark on an idle machine.");
            if (type == SampleRecord && ReadSample(file, unusedFields) is { } sample) yield return sample;
        }
    }

    // Returns the number of words between a sample's thread ID and its call chain.
    private static int CountUnusedFields(BinaryReader file)
    {
        file.BaseStream.Position = AttributesOffset;
        file.BaseStream.Position = file.ReadInt64() + SampleTypeOffset;
        var fields = file.ReadUInt64();
        if ((fields & ~(TimeAndAddressFields | DataSourceField)) != RequiredFields)
            throw new InvalidDataException($"This version of perf writes unsupported sample fields: {fields:x}.");
        return (int)ulong.PopCount(fields & TimeAndAddressFields);
    }

    // Returns null for a thread that is exiting, and has no stack.
    private static StackSample? ReadSample(BinaryReader file, int unusedFields)
    {
        SkipWords(1);
        var processId = (int)file.ReadUInt64();
        SkipWords(unusedFields);
        SkipWords(file.ReadInt64());
        var hasRegisters = file.ReadUInt64() != 0;
        if (!hasRegisters) return null;
        var frame = file.ReadUInt64();
        var stack = file.ReadUInt64();
        var instruction = file.ReadUInt64();
        var bytes = file.ReadBytes((int)file.ReadInt64());
        if (bytes.Length == 0) return null;
        var filled = bytes.AsSpan(0, (int)file.ReadInt64());
        return new(processId, frame, stack, instruction, MemoryMarshal.Cast<byte, ulong>(filled).ToArray());

        void SkipWords(long count) => file.BaseStream.Position += count * sizeof(ulong);
    }
}
