using System.Text.Json;
using Millrace.Core.Identity;
using Millrace.Identity.Following;
using Millrace.Imaging.KernelProtocol;

namespace Millrace.Edge.Http.Health;

/// <summary>
/// Adds the edge's current status to <c>/v1/service</c>. The endpoint is public, so the status reveals nothing about
/// tenants, not even their number.
/// </summary>
internal sealed class EdgeStatus(
    IdentityCache? known = null, WorkerStores? stores = null, IWorkerBuilds? workers = null)
{
    public void Write(Utf8JsonWriter writer)
    {
        if (known is not null) WriteIdentity(writer, known);
        if (workers is { Builds: { Count: > 0 } builds }) KernelBuild.WriteFormats(writer, builds);
        if (stores is not null) writer.WriteString("workerStores", stores.State);
    }

    private static void WriteIdentity(Utf8JsonWriter writer, IdentityCache known)
    {
        writer.WriteStartObject("identity");
        writer.WriteString("state", Name(known.Freshness));
        if (known.Age is { } age) writer.WriteNumber("ageSeconds", Math.Round(age.TotalSeconds, 3));
        if (known.MaxStaleness is { } most) writer.WriteNumber("maxStalenessSeconds", most.TotalSeconds);
        writer.WriteNumber("revision", known.Table?.AppliedRevision ?? 0);
        writer.WriteEndObject();
    }

    private static string Name(IdentityFreshness freshness) => freshness switch
    {
        IdentityFreshness.Unknown => "unknown",
        IdentityFreshness.TooOld => "too-old",
        IdentityFreshness.Late => "late",
        IdentityFreshness.Fresh => "fresh",
        _ => throw new ArgumentOutOfRangeException(nameof(freshness), freshness, "Unknown freshness value."),
    };
}
