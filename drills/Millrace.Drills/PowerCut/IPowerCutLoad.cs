namespace Millrace.Drills.PowerCut;

/// <summary>Work that is repeated until the power is cut, and that remembers what was acknowledged.</summary>
internal interface IPowerCutLoad
{
    string Name { get; }

    /// <summary>Returns when one operation has been acknowledged. If it throws, the operation is in doubt.</summary>
    Task StepAsync(CancellationToken cancellationToken);

    /// <summary>Describes each loss. Call this after the machine has restarted.</summary>
    IAsyncEnumerable<string> FindLossesAsync(CancellationToken cancellationToken);
}
