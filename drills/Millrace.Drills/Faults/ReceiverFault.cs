using System.Globalization;
using Millrace.Region.Load;

namespace Millrace.Drills.Faults;

/// <summary>Makes a tenant's webhook receiver hang or fail. Healing restores normal behavior.</summary>
internal sealed class ReceiverFault(RecordingReceiver listener, string receiver, EarMood mood) : IFault
{
    private int _before;

    public string Name => $"the receiver of {receiver} {(mood is EarMood.Hangs ? "hangs" : "fails")}";

    public Task InjectAsync(CancellationToken cancellationToken)
    {
        _before = listener.Unheard(receiver);
        listener.Feel(receiver, mood);
        return Task.CompletedTask;
    }

    public Task<string?> TraceAsync(CancellationToken cancellationToken)
    {
        var met = listener.Unheard(receiver) - _before;
        return Task.FromResult(
            met > 0 ? string.Create(CultureInfo.InvariantCulture, $"{met} deliveries were affected") : null);
    }

    public Task HealAsync(CancellationToken cancellationToken)
    {
        listener.Feel(receiver, EarMood.Listens);
        return Task.CompletedTask;
    }
}
