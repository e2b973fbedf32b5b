using Millrace.Core.Poison;

namespace Millrace.Queue.Tests.Rabbit;

/// <summary>Creates strikes for tests.</summary>
internal static class PoisonStrike
{
    public static Strike Create(int number) => new(
        new Guid(number, 0, 0, new byte[8]), Fingerprint.ForImage(number.ToString("x64", null), "build"),
        "tenant", CrashCause.Signal, "witness", TimeProvider.System.GetUtcNow(), null, WorkKind.None,
        new(Round: 1, IsIsolated: true));
}
