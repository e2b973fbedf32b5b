using System.Text.Json.Serialization;
using Millrace.Core.Jobs;

namespace Millrace.Edge.Internal;

/// <summary>An entry in the poison ledger: an image fingerprint and the crashes recorded against it.</summary>
internal sealed record PoisonEntryResponse(
    string Fingerprint, int Strikes, bool Quarantined, string Tenant, string Cause, string Witness,
    DateTimeOffset LastAt, DateTimeOffset ExpiresAt, DateTimeOffset? HeldUntil);

/// <summary>An edge's view of its workers, queue and conversions.</summary>
internal sealed record EdgeStatusResponse(
    string Edge, Guid Instance, IReadOnlyList<WorkerStatusResponse> Workers, IReadOnlyList<CellStatusResponse> Cells,
    int Open,
    int Claimed, int WaitingAtGate, string? LedgerBehind);

/// <summary>The status of a connected worker.</summary>
internal sealed record WorkerStatusResponse(
    string Name, Guid Instance, string Build, int Kernels, double? Pace, bool Limps);

/// <summary>The status of a queue cell.</summary>
internal sealed record CellStatusResponse(
    int Cell, bool Healthy, string Reason, IReadOnlyList<LaneStatusResponse> Lanes);

/// <summary>The status of one lane in a cell.</summary>
internal sealed record LaneStatusResponse(string Lane, long Depth, double OldestSeconds);

/// <summary>The source-generated JSON context for operator responses.</summary>
[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, WriteIndented = true)]
[JsonSerializable(typeof(IReadOnlyList<PoisonEntryResponse>))]
[JsonSerializable(typeof(IReadOnlyList<DeadJob>))]
[JsonSerializable(typeof(EdgeStatusResponse))]
internal sealed partial class OperatorJson : JsonSerializerContext;
