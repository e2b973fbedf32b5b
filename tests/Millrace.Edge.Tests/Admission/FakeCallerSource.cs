using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Millrace.Core.Identity;
using Millrace.Core.Plans;
using Millrace.Core.Tickets;
using Millrace.Edge.Admission;
using Millrace.Edge.Http.Callers;
using Millrace.Primitives;

namespace Millrace.Edge.Tests.Admission;

/// <summary>
/// A caller source that reads the tenant from the <c>Millrace-Tenant</c> header and applies limits set by the test.
/// </summary>
internal sealed class FakeCallerSource(Func<string, TenantLimits?> limitsOf, int liveEdges = 1) : ICallerSource
{
    /// <summary>Generous limits. A test lowers only the limit that it checks.</summary>
    public static TenantLimits Ample { get; } = new()
    {
        RequestsPerSecond = 1_000,
        Burst = 1_000,
        InFlight = 100,
        JobsOpen = 100,
        BytesMax = 1L << 30,
        PixelsMax = 1_000_000_000,
        Lanes = Lanes.Images,
        Retention = TimeSpan.FromDays(30),
    };

    public ValueTask<Result<Caller, Problem>> ReadAsync(HttpContext context)
    {
        var tenant = TenantHeader.Read(context.Request).Value!;
        return new(new Caller(tenant, "key_1", KeyScopes.All, limitsOf(tenant), null));
    }

    /// <summary>Replaces the edge's caller source and live edge count.</summary>
    public void AddTo(IServiceCollection services) =>
        services.AddSingleton<ICallerSource>(this).AddSingleton<LiveEdges>(() => liveEdges);

    /// <summary>Starts an edge on which every caller has the given limits.</summary>
    public static Task<EdgeServer> ServeAsync(
        TenantLimits limits, Imaging.Conversions.ConvertImage? convert = null, TimeProvider? time = null,
        int liveEdges = 1, params (string Key, string Value)[] settings) =>
        EdgeServer.StartAsync(new FakeCallerSource(_ => limits, liveEdges).AddTo, convert, time, null, settings);
}
