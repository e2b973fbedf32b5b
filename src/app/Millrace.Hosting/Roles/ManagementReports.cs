using Microsoft.Extensions.Options;
using Millrace.Billing;
using Millrace.Billing.Plans;
using Millrace.Billing.Regions;
using Millrace.Billing.Reports;
using Millrace.Configuration;
using Millrace.Core.Objects;
using Millrace.Core.Reports;
using Millrace.Core.Usage;
using Millrace.Hosting.Bills;
using Millrace.Hosting.Configuration;
using Millrace.Management.Plans;
using Millrace.Management.Regions;
using Millrace.Management.Tenants;
using Millrace.Originals;

namespace Millrace.Hosting.Roles;

/// <summary>
/// Gives the management service access to usage and invoices. The stores are opened on first use, in a container of
/// their own whose background services never run. Therefore, management starts and stays ready while a store is down,
/// and does not write to the ledger.
/// </summary>
internal sealed class ManagementReports(IServiceProvider management) : IAsyncDisposable
{
    private static readonly string[] Sections = ["Storage:", "Ledger:", "Billing:"];

    private ServiceProvider? _stores;

    /// <summary>Registers <see cref="IBillingReports"/>. Requires the management database.</summary>
    public static void Add(IServiceCollection services) => services.AddSingleton<ManagementReports>()
        .AddSingleton<IBillingReports>(provider => provider.GetRequiredService<ManagementReports>().Open());

    public ValueTask DisposeAsync() => _stores?.DisposeAsync() ?? ValueTask.CompletedTask;

    private BillingReports Open()
    {
        var settings = management.GetRequiredService<IConfiguration>();
        try
        {
            var stores = _stores ??= BuildStores(settings);
            var ledger = new NamedLedger(
                settings["Metering:Region"] ?? "local", stores.GetService<IUsageLedger>(), null);
            var sources = new ReportSources(
                stores.GetService<IObjectStore>(), ledger, stores.GetRequiredService<IBillingRegions>(),
                () => OpenPlans(settings), stores.GetService<SharedOriginalsStore>()?.Store);
            return new BillingReports(
                sources, stores.GetRequiredService<IOptions<BillingOptions>>().Value,
                management.GetRequiredService<TimeProvider>(),
                management.GetRequiredService<ILogger<BillingReports>>());
        }
        catch (Exception exception) when (exception is UsageException or IOException or InvalidDataException
            or UnauthorizedAccessException)
        {
            throw new BillingReportException("The stores of the billing data cannot be opened.", exception)
            {
                IsNotConfigured = exception is UsageException or InvalidDataException,
            };
        }
    }

    private ServiceProvider BuildStores(IConfiguration settings)
    {
        var builder = Settings.CreateBuilder();
        builder.Configuration.Sources.Clear();

        // Billing's settings require a work directory, but reports create no files.
        builder.Configuration.AddInMemoryCollection([new("Billing:WorkFolder", Path.GetTempPath())]);
        builder.Configuration.AddInMemoryCollection(settings.AsEnumerable().Where(setting => setting.Value is not null
            && Sections.Any(section => setting.Key.StartsWith(section, StringComparison.OrdinalIgnoreCase))));
        builder.Services.AddSingleton(management.GetRequiredService<ILoggerFactory>())
            .AddSingleton(management.GetRequiredService<TimeProvider>())
            .AddSingleton(management.GetRequiredService<StoreIdentityRepository>())
            .AddSingleton(management.GetRequiredService<RegionRepository>()).AddSettings<BillingOptions>();
        ObjectStores.Add(builder);
        SharedOriginals.Add(builder.Services, builder.Configuration);

        // Without metering, the ledger is empty, and a report would show zeros.
        if (!string.Equals(settings["Metering:Enabled"], "false", StringComparison.OrdinalIgnoreCase))
            Ledgers.Add(builder);
        RegionConnections.AddClients(builder.Services);
        return Settings.Validate(builder.Services) is { Count: > 0 } failures
            ? throw new UsageException(failures)
            : builder.Services.BuildServiceProvider();
    }

    // A plan file takes precedence over the management database, as it does when a month is billed.
    private IPlanHistory OpenPlans(IConfiguration settings) => settings["Billing:PlanFile"] is { Length: > 0 } path
        ? PlanFile.Read(path)
        : new ManagedPlans(
            management.GetRequiredService<PlanHistoryReader>(), management.GetRequiredService<PlanRepository>());
}
