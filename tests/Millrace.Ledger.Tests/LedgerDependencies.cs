using System.Diagnostics.Metrics;
using Microsoft.Extensions.DependencyInjection;

namespace Millrace.Ledger.Tests;

/// <summary>Ledger dependencies that the tests do not inspect.</summary>
internal static class LedgerDependencies
{
    private static readonly ServiceProvider Services = new ServiceCollection().AddMetrics().BuildServiceProvider();

    public static LedgerMetrics Metrics() => new(Services.GetRequiredService<IMeterFactory>());
}
