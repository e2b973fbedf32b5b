using System.Globalization;
using System.Runtime.CompilerServices;
using Millrace.Configuration;
using Millrace.Connections;
using Millrace.Core.Identity;
using Millrace.Core.Objects;
using Millrace.Core.Usage;
using Millrace.Hosting;
using Millrace.Hosting.Configuration;
using Millrace.Hosting.Roles;
using Millrace.Hosting.Secrets;
using Millrace.Hosting.SingleServer;
using Millrace.Identity;
using Millrace.Ledger.Sqlite;
using Millrace.Queue.Rabbit;
using Millrace.Storage.Files;
using Millrace.Storage.ImageSources.Buckets;

namespace Millrace.Doctor;

/// <summary>
/// Runs the diagnostic checks in sequence, with a timeout so that a hanging check does not block the rest.
/// </summary>
/// <param name="members">The URLs of running Millrace processes to check.</param>
internal sealed class DiagnosticRun(DoctorArguments arguments, IReadOnlyList<Uri> members)
{
    private static readonly TimeSpan TimeLimit = TimeSpan.FromMinutes(1);

    // An edge or worker that has reported no usage for longer than this is assumed to be permanently stopped.
    private static readonly TimeSpan RecorderLookback = TimeSpan.FromDays(7);

    private static readonly (string Name, string Setting)[] Clocks =
        [("store", "Storage:S3:Endpoint"), ("ledger", "Ledger:Dynamo:Endpoint")];

    /// <summary>Runs all checks and returns each finding as it becomes available.</summary>
    public async IAsyncEnumerable<Finding> RunAsync([EnumeratorCancellation] CancellationToken cancellationToken)
    {
        yield return MachineDiagnostics.CheckLibrary();
        yield return MachineDiagnostics.DescribeRuntime();
        foreach (var finding in MachineDiagnostics.CheckAddresses(
            arguments.Urls?.Split(';', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries) ?? []))
        {
            yield return finding;
        }
        yield return await RunSingleCheckAsync("kernel", KernelDiagnostics.RunAsync, cancellationToken);
        var (builder, wrong) = TryCompose();
        foreach (var finding in wrong) yield return finding;
        if (builder is not null)
        {
            if (ImageCacheDiagnostics.Run(builder.Configuration, arguments.Data) is { } cache) yield return cache;
            await foreach (var finding in CheckComponentsAsync(builder, cancellationToken)) yield return finding;
        }
        using var asking = new MemberDiagnostics(TimeProvider.System);
        foreach (var member in members)
        {
            yield return await RunSingleCheckAsync(
                "member", token => asking.RunAsync(member, token), cancellationToken);
        }
    }

    private async IAsyncEnumerable<Finding> CheckComponentsAsync(
        WebApplicationBuilder builder, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var settings = builder.Configuration;
        await foreach (var finding in CheckFilesAsync(settings, cancellationToken)) yield return finding;
        using var clocks = new ClockDiagnostics(TimeProvider.System);
        foreach (var (name, setting) in Clocks)
        {
            if (!Uri.TryCreate(settings[setting], UriKind.Absolute, out var address)) continue;
            if (await clocks.RunAsync(name, address, cancellationToken) is { } finding) yield return finding;
        }
        await using var app = builder.Build();
        await foreach (var finding in CheckBackendsAsync(app.Services, cancellationToken)) yield return finding;
        if (app.Services.GetService<IIdentityFeed>() is not { } feed) yield break;
        var access = await RunWithTimeoutAsync(
            "feed", token => FeedDiagnostics.RunAsync(app.Services, arguments.SecretPath, token), cancellationToken);
        foreach (var finding in access) yield return finding;
        await foreach (var finding in CheckFeedRevisionsAsync(feed, cancellationToken)) yield return finding;
    }

    private async IAsyncEnumerable<Finding> CheckFilesAsync(
        ConfigurationManager settings, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var directories = ConfiguredDirectory.FindAll(settings);
        foreach (var (name, path, _) in directories)
        {
            yield return await RunSingleCheckAsync(
                $"disk of {name}", token => DirectoryDiagnostics.RunAsync(name, path, TimeProvider.System, token),
                cancellationToken);
        }
        foreach (var finding in CertificateDiagnostics.CheckFiles(settings, TimeProvider.System.GetUtcNow()))
            yield return finding;
        var units = await RunWithTimeoutAsync(
            UnitDiagnostics.Part, token => UnitDiagnostics.RunAsync(arguments, directories, token), cancellationToken);
        foreach (var finding in units.Concat(DatabaseDiagnostics.Scan(arguments))) yield return finding;
    }

    private async IAsyncEnumerable<Finding> CheckBackendsAsync(
        IServiceProvider services, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var checks = GetBackendChecks(services)
            .Append((MountDiagnostics.Part, token => MountDiagnostics.RunAsync(services, arguments.Data, token)));
        if (arguments.Data is { } data)
            checks = checks.Prepend(("store", token => StoreDiagnostics.FindHiddenAsync(new(data, services), token)));
        checks = checks.Prepend(("store", token => StoreIdentityDiagnostics.RunAsync(services, token)));
        if (!arguments.Scans)
            checks = checks.Append((TrashDiagnostics.Part, token => TrashDiagnostics.RunAsync(services, token)));
        foreach (var (part, examine) in checks)
        {
            foreach (var finding in await RunWithTimeoutAsync(part, examine, cancellationToken)) yield return finding;
        }

        // A scan has no time limit, because its duration depends on the stored bytes.
        if (!arguments.Scans) yield break;
        foreach (var finding in await TrashDiagnostics.ScanAsync(services, cancellationToken)) yield return finding;
        foreach (var finding in await OriginalDiagnostics.RunAsync(services, cancellationToken)) yield return finding;
    }

    private async IAsyncEnumerable<Finding> CheckFeedRevisionsAsync(
        IIdentityFeed feed, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        using var asking = new MemberDiagnostics(TimeProvider.System);
        foreach (var member in members)
        {
            var behind = await RunWithTimeoutAsync(
                "member", token => asking.CheckFeedRevisionAsync(member, feed, token), cancellationToken);
            foreach (var finding in behind) yield return finding;
        }
    }

    // Reports invalid settings as findings, so that the checks that do not depend on the settings still run.
    private (WebApplicationBuilder? Builder, IReadOnlyList<Finding> Wrong) TryCompose()
    {
        try
        {
            return (Compose(), []);
        }
        catch (UsageException exception)
        {
            return (null, [.. exception.Failures.Select(failure => Finding.Error("settings", failure))]);
        }
        catch (Exception exception) when (exception is InvalidDataException or UnauthorizedAccessException)
        {
            return (null, [Finding.Error("settings", exception.Message)]);
        }
        catch (IOException exception)
        {
            // The other checks would create an empty store in place of the missing one.
            return (null, [Finding.Error("store", exception.Message)]);
        }
    }

    private WebApplicationBuilder Compose()
    {
        var builder = Settings.CreateBuilder();
        builder.Logging.ClearProviders();
        if (arguments.SettingsPath is { } path) Settings.AddFile(builder.Configuration, path);
        if (arguments.Data is { } folder)
            Settings.AddFile(builder.Configuration, DataDirectory.GetSettingsPath(folder), isOptional: true);
        builder.Configuration.AddInMemoryCollection(FromCommandLine());
        CommandTls.AddAuthority(builder.Configuration);
        if (arguments.Data is { } data) DataStoreCheck.Verify(data, builder.Configuration);
        foreach (var open in ReadableSecrets.Find(builder.Configuration.AsEnumerable())) ReadableSecrets.Warn(open);
        ObjectStores.Add(builder);
        SourceStores.AddBuckets(builder);
        SharedOriginals.Add(builder.Services, builder.Configuration);
        StoreIdentityDiagnostics.Guard(builder, arguments);
        Ledgers.Add(builder);
        if (arguments.Brokers is not null)
        {
            builder.Services.AddSettings<RabbitQueueOptions>();
            builder.Services.AddSingleton<RabbitDiagnostics>();
        }
        if (arguments is { Management: not null, FeedSecretPath: not null }) builder.Services.AddHttpIdentityFeed();
        IReadOnlyList<string> failures =
        [
            .. Settings.Validate(builder.Services),
            .. OtherRolesSettings.GetErrors(ConfiguredSetting.Read(builder.Configuration), builder.Services),
        ];
        return failures.Count == 0 ? builder : throw new UsageException(failures);
    }

    private Dictionary<string, string?> FromCommandLine()
    {
        var settings = new Dictionary<string, string?>();
        if (arguments.Brokers is { } brokers) BrokerList.AddTo(settings, brokers);
        if (arguments.FeedSecretPath is { } secret) settings["Identity:Feed:SecretFile"] = secret;
        foreach (var (index, address) in DoctorArguments.SplitList(arguments.Management).Index())
            settings[string.Create(CultureInfo.InvariantCulture, $"Identity:Feed:Addresses:{index}")] = address;
        if (arguments.Data is not { } data) return settings;
        settings["Storage:Files:Folder"] = Path.Combine(data, "objects");
        settings["Ledger:Sqlite:Folder"] = DataDirectory.GetLedgerPath(data);
        settings["Metering:Folder"] = Path.Combine(data, "usage");
        return settings;
    }

    private static IEnumerable<(string Part, Func<CancellationToken, Task<IReadOnlyList<Finding>>> Examine)>
        GetBackendChecks(
        IServiceProvider services)
    {
        if (services.GetService<IObjectStore>() is { } store)
        {
            yield return ("store", new StoreDiagnostics(store, TimeProvider.System).RunAsync);
            yield return (OriginalDiagnostics.Part, token => OriginalDiagnostics.FindHiddenAsync(services, token));
        }
        if (services.GetService<FileObjectStore>() is { } files)
            yield return ("store", _ => Task.FromResult(StoreDiagnostics.FindSetAside(files)));
        foreach (var source in services.GetServices<ISourceStore>().OfType<BucketSourceStore>())
            yield return ("sources", token => SourceDiagnostics.RunAsync(source, token));
        if (services.GetService<IUsageLedger>() is { } ledger)
            yield return ("ledger", token => CheckLedgerAsync(ledger, token));
        if (services.GetService<SqliteLedger>() is { } file)
            yield return ("ledger space", _ => Task.FromResult(LedgerDiagnostics.Run(file)));
        yield return (BillingDiagnostics.Part, token => BillingDiagnostics.RunAsync(services, token));
        foreach (var engine in EngineDiagnostics.GetChecks(services)) yield return engine;
        if (services.GetService<RabbitDiagnostics>() is { } brokers)
            yield return ("queue", token => EngineDiagnostics.CheckQueueAsync(brokers, token));
    }

    private static async Task<IReadOnlyList<Finding>> CheckLedgerAsync(
        IUsageLedger ledger, CancellationToken cancellationToken)
    {
        try
        {
            var now = TimeProvider.System.GetUtcNow();
            var epochs = await ledger.ListEpochsAsync(now - RecorderLookback, cancellationToken).ToListAsync(
                cancellationToken);
            var freshness = UsageFreshness.Compute(epochs, now);
            var seen = $"{freshness.Recorders} recorders are reporting usage";
            return freshness.Behind.Count == 0
                ? [Finding.Ok("ledger", seen)]
                : [Finding.Warning("ledger", $"{seen}; these recorders are lagging: "
                    + string.Join(", ", freshness.Behind.Select(one => one.Recorder)))];
        }
        catch (UsageLedgerException exception)
        {
            return [Finding.Error("ledger", exception.Message)];
        }
    }

    private static async Task<Finding> RunSingleCheckAsync(
        string part, Func<CancellationToken, Task<Finding>> examine, CancellationToken cancellationToken) =>
        (await RunWithTimeoutAsync(part, async token => [await examine(token)], cancellationToken))[0];

    private static async Task<IReadOnlyList<Finding>> RunWithTimeoutAsync(
        string part, Func<CancellationToken, Task<IReadOnlyList<Finding>>> examine,
        CancellationToken cancellationToken)
    {
        using var timeLimit = new CancellationTokenSource(TimeLimit, TimeProvider.System);
        using var linked = CancellationTokenSource.CreateLinkedTokenSource(timeLimit.Token, cancellationToken);
        try
        {
            return await examine(linked.Token);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return [Finding.Error(part, $"The check timed out after {TimeLimit.TotalSeconds:0} s.")];
        }
    }
}
