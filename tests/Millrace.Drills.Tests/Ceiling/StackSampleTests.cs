using Millrace.Bench.Ceiling;

namespace Millrace.Drills.Tests.Ceiling;

public sealed class StackSampleTests
{
    private const ulong Top = 0x7000;
    private const ulong NativeCode = 0x900;

    private static readonly MethodMap Map = new(
    [
        "0x100 10 instance void [App] App.Link+<WriteAsync>d__3::MoveNext()[OptimizedTier1]",
        "0x200 10 instance class [Lib]Lib.Task`1<bool> [App] App.Queue`1[System.__Canon]::Add(!0)[OptimizedTier1]",
        "0x300 10 void [App] App.Socket::Send(int32)[QuickJitted]",
        "0x400 10 instance void [System.Private.CoreLib] System.Threading.Thread::StartCallback()[QuickJitted]",
        "0x900 10 GenerateResolveStub<Resolve>",
    ]);

    // The remains of an earlier call precede the frames, which return to Add, WriteAsync and StartCallback.
    private static readonly ulong[] Words = [7, 0x305, Top + 32, 0x205, Top + 48, 0x105, 0, 0x405];

    [Theory]
    [InlineData(Top + 16)]
    [InlineData(3UL)]
    public void GetMethods_InNativeCode_FindsTheCallersEvenWithoutAFramePointer(ulong framePointer)
    {
        var sample = new StackSample(ProcessId: 1, framePointer, Top, NativeCode, Words);

        Assert.Equal(
            ["App.Queue`1 Add", "App.Link WriteAsync", "System.Threading.Thread StartCallback"],
            sample.GetMethods(Map).Select(method => $"{method.Type} {method.Method}"));
    }

    [Fact]
    public void GetMethods_InManagedCode_BeginsWithTheRunningMethod()
    {
        var sample = new StackSample(ProcessId: 1, Top + 16, Top, InstructionPointer: 0x30f, Words);

        Assert.Equal(
            ["Send", "Add", "WriteAsync", "StartCallback"], sample.GetMethods(Map).Select(method => method.Method));
    }
}
