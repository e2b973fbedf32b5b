using Millrace.Billing;
using Millrace.Billing.Regions;
using Millrace.Billing.Status;
using Millrace.Configuration;
using Millrace.Core.Objects;
using Millrace.Core.Usage;
using Millrace.Hosting.Bills;
using Millrace.Hosting.Configuration;

namespace Millrace.Doctor;

/// <summary>Checks that billing can seal the recorded usage.</summary>
internal static class BillingDiagnostics
{
    public const string Part = "billing";

    public static async Task<IReadOnlyList<Finding>> RunAsync(
        IServiceProvider services, CancellationToken cancellationToken)
    {
        if (services.GetService<IObjectStore>() is not { } store) return [];
        var settings = services.GetRequiredService<IConfiguration>();
        try
        {
            await using var database = OpenDatabase(settings);
            var check = new SealingCheck(
                store, services.GetService<IUsageLedger>(), database?.GetRequiredService<IBillingRegions>(),
                settings.GetSection(BillingOptions.Section).Read<BillingOptions>() ?? new(), TimeProvider.System);
            return await check.FindProblemsAsync(cancellationToken) switch
            {
                null => [],
                [] => [Finding.Ok(Part, "nothing blocks the sealing of usage")],
                var problems => [.. problems.Select(problem => Finding.Error(
                    Part, $"{problem}. See \"Recover missing usage\" in docs/operate/billing.md"))],
            };
        }
        catch (Exception exception) when (exception is IOException or UsageLedgerException or InvalidDataException
            or UnauthorizedAccessException)
        {
            return [Finding.Error(Part, exception.Message)];
        }
    }

    // The container is separate, because it has an identity feed of its own. Nothing in it migrates the database.
    private static ServiceProvider? OpenDatabase(IConfiguration settings)
    {
        if (settings[$"{BillingOptions.Section}:{nameof(BillingOptions.WorkFolder)}"] is null) return null;
        var builder = Settings.CreateBuilder();
        builder.Logging.ClearProviders();
        builder.Configuration.AddConfiguration(settings);
        if (!RegionConnections.Add(builder)) return null;
        return Settings.Validate(builder.Services) is [var failure, ..]
            ? throw new InvalidDataException(failure)
            : builder.Services.BuildServiceProvider();
    }
}
