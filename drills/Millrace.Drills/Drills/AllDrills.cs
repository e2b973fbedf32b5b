using Millrace.Drills.Erasure;
using Millrace.Drills.Running;
using Millrace.Drills.Soak;

namespace Millrace.Drills.Drills;

/// <summary>The catalog of drills.</summary>
internal static class AllDrills
{
    /// <summary>The drills that run by default and in CI. They take five minutes, including region startup.</summary>
    public static readonly IReadOnlyList<string> Short =
        ["leader-kill", "worker-kill", "poison-bystander", "ledger-down"];

    public static IReadOnlyList<Drill> List { get; } =
    [
        .. QueueDrills.All, .. DiskDrills.All, .. RoleDrills.All, .. IdentityDrills.All,
        .. PoisonDrills.All, .. LoadDrills.All, .. ClientDrills.All, .. UsageDrills.All, .. WebhookDrills.All,
        .. ImageUrlDrills.All, SlowTransferDrill.Drill, BystanderDrill.Drill, .. HeavyLoadDrills.All,
        ErasureDrill.Drill, BillingDrill.Drill, .. MixDrill.All, .. SoakDrill.All,
    ];

    /// <summary>Returns the drill with the given name, or null if there is none.</summary>
    public static Drill? Find(string name) => List.FirstOrDefault(drill => drill.Name == name);
}
