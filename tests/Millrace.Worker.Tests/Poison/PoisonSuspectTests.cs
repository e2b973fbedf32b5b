using Millrace.Core.Poison;
using Millrace.Imaging.Formats;
using Millrace.Testing;
using Millrace.Worker.Kernels;
using Millrace.Worker.Poison;

namespace Millrace.Worker.Tests.Poison;

/// <summary>Tests which kernel terminations count against a tenant's crash budget.</summary>
public sealed class PoisonSuspectTests
{
    private const int Hangup = 1;
    private const int Killed = 9;
    private const int Fault = 11;
    private static readonly byte[] Photo = TestFiles.Photo("p16-fossa.jpg");

    public static TheoryData<string, int, string, string> Terminations() => new()
    {
        { "Signal", Fault, "width=100", "jpeg/jpeg" },
        { "Signal", Fault, "format=avif", "jpeg/avif" },
        { "Signal", Killed, "width=100", "" },
        { "Signal", Hangup, "width=100", "" },
        { "Protocol", Killed, "width=100", "jpeg/jpeg" },
        { "Deadline", Killed, "width=100", "jpeg/jpeg" },
        { "Deadline", Killed, "format=avif&effort=9", "" },
        { "Memory", Killed, "width=100", "jpeg/jpeg" },
        { "Memory", Killed, "width=8000&enlarge=true", "" },
    };

    [Theory]
    [MemberData(nameof(Terminations))]
    public void GetChargedWorkKind_ChargesOnlyFailuresThatValidImageWouldNotCause(
        string cause, int signal, string transform, string expected)
    {
        var request = TestKernel.Request(Photo, transform);
        var judged = new PoisonSuspect(default, default, "tenant", IsFlagged: false)
            .WithWorkKind(ImageFormat.Jpeg, request.Transform);

        var blamed = judged.GetChargedWorkKind(
            new KernelTermination(Enum.Parse<KernelTerminationCause>(cause), new ChildExit(signal, 0), ""), request);

        Assert.Equal(new WorkKind(expected), blamed);
    }
}
