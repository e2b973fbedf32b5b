using System.Globalization;
using Millrace.Harness.Load;

namespace Millrace.Drills.Faults;

/// <summary>Makes a tenant's webhook receiver hang or fail. Healing restores normal behavior.</summary>
internal sealed class ReceiverFault(RecordingReceiver listener, string receiver, ReceiverMode mood) : IFault
{
    private int _before;

    public string Name => $"the receiver of {receiver} {(mood is ReceiverMode.Hangs ? "hangs" : "fails")}";

    public Task InjectAsync(CancellationToken cancellationToken)
    {
        _before = listener.GetDroppedCount(receiver);
        listener.SetMode(receiver, mood);
        return Task.CompletedTask;
    }

    public Task<string?> GetEvidenceAsync(CancellationToken cancellationToken)
    {
        var met = listener.GetDroppedCount(receiver) - _before;
        return Task.FromResult(
            met > 0 ? string.Create(CultureInfo.InvariantCulture, $"{met} deliveries were affected") : null);
    }

    public Task HealAsync(CancellationToken cancellationToken)
    {
        listener.SetMode(receiver, ReceiverMode.Listens);
        return Task.CompletedTask;
    }
}
