using System.Globalization;
using System.Runtime.CompilerServices;
using Microsoft.Extensions.Options;
using Millrace.Core.Identity;
using Millrace.Core.Objects;
using Millrace.Core.Usage;
using Millrace.Hosting.Roles;
using Millrace.Hosting.Secrets;
using Millrace.Hosting.SingleServer;
using Millrace.Identity;
using Millrace.Ledger.Sqlite;
using Millrace.Queue.Rabbit;

namespace Millrace.Doctor;

/// <summary>
/// Runs the diagnostic checks in sequence, with a timeout so that a hanging check does not block the rest.
/// </summary>
/// <param name="members">The URLs of running Millrace processes to check.</param>
internal sealed class DiagnosticRun(DoctorArguments arguments, IReadOnlyList<Uri> members)
{
    private static readonly TimeSpan TimeLimit = TimeSpan.FromMinutes(1);

    // Recorders that have been inactive for longer than this are considered abandoned.
    private static readonly TimeSpan Remembered = TimeSpan.FromDays(7);

    private static readonly (string Name, string Setting)[] Folders =
    [
        ("usage", "Metering:Folder"), ("identity", "Identity:Folder"), ("billing", "Billing:WorkFolder"),
        ("objects", "Storage:Files:Folder"), ("queue", "Queue:Sqlite:Folder"), ("ledger", "Ledger:Sqlite:Folder"),
    ];

    private static readonly (string Name, string Setting)[] Clocks =
        [("store", "Storage:S3:Endpoint"), ("ledger", "Ledger:Dynamo:Endpoint")];

    /// <summary>Runs all checks and returns each finding as it becomes available.</summary>
    public async IAsyncEnumerable<Finding> RunAsync([EnumeratorCancellation] CancellationToken cancellationToken)
    {
        yield return MachineDiagnostics.Library();
        foreach (var finding in MachineDiagnostics.Addresses(
            arguments.Urls?.Split(';', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries) ?? []))
        {
            yield return finding;
        }
        yield return await OneAsync("kernel", KernelDiagnostics.RunAsync, cancellationToken);
        var (builder, wrong) = TryCompose();
        foreach (var finding in wrong) yield return finding;
        if (builder is not null)
        {
            await foreach (var finding in PartsAsync(builder, cancellationToken)) yield return finding;
        }
        using var asking = new MemberDiagnostics(TimeProvider.System);
        foreach (var member in members)
            yield return await OneAsync("member", token => asking.RunAsync(member, token), cancellationToken);
    }

    private async IAsyncEnumerable<Finding> PartsAsync(
        WebApplicationBuilder builder, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var settings = builder.Configuration;
        foreach (var (name, path) in PathsOf(settings))
        {
            yield return await OneAsync(
                $"disk of {name}", token => FolderDiagnostics.RunAsync(name, path, TimeProvider.System, token),
                cancellationToken);
        }
        using var clocks = new ClockDiagnostics(TimeProvider.System);
        foreach (var (name, setting) in Clocks)
        {
            if (!Uri.TryCreate(settings[setting], UriKind.Absolute, out var address)) continue;
            if (await clocks.RunAsync(name, address, cancellationToken) is { } finding) yield return finding;
        }
        await using var app = builder.Build();
        foreach (var (part, examine) in Engines(app.Services))
        {
            foreach (var finding in await WithinAsync(part, examine, cancellationToken)) yield return finding;
        }
        if (app.Services.GetService<IIdentityFeed>() is not { } feed) yield break;
        using var asking = new MemberDiagnostics(TimeProvider.System);
        foreach (var member in members)
        {
            var behind = await WithinAsync(
                "member", token => asking.FollowingAsync(member, feed, token), cancellationToken);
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
        catch (SettingsException exception)
        {
            return (null, [.. exception.Failures.Select(failure => Finding.Bad("settings", failure))]);
        }
        catch (Exception exception) when (exception is InvalidDataException or UnauthorizedAccessException)
        {
            return (null, [Finding.Bad("settings", exception.Message)]);
        }
    }

    private WebApplicationBuilder Compose()
    {
        var builder = Settings.Builder();
        builder.Logging.ClearProviders();
        if (arguments.SettingsPath is { } path) Settings.AddFile(builder.Configuration, path);
        if (arguments.Data is { } folder)
            Settings.AddFile(builder.Configuration, DataFolder.SettingsOf(folder), isOptional: true);
        builder.Configuration.AddInMemoryCollection(FromCommandLine());
        foreach (var open in ReadableSecrets.Find(builder.Configuration.AsEnumerable())) ReadableSecrets.Warn(open);
        ObjectStores.Add(builder);
        Ledgers.Add(builder);
        if (arguments.Brokers is not null)
        {
            builder.Services.AddOptions<RabbitQueueOptions>().BindConfiguration("Queue:Rabbit").ValidateOnStart();
            builder.Services.AddSingleton<IValidateOptions<RabbitQueueOptions>, RabbitQueueOptionsValidator>();
            builder.Services.AddSingleton<RabbitDiagnostics>();
        }
        if (arguments is { Management: not null, SecretPath: not null }) builder.Services.AddHttpIdentityFeed();
        IReadOnlyList<string> failures =
        [
            .. Settings.Failures(builder.Services),
            .. OtherRolesSettings.Unusable(GivenSetting.Read(builder.Configuration), builder.Services),
        ];
        return failures.Count == 0 ? builder : throw new SettingsException(failures);
    }

    private Dictionary<string, string?> FromCommandLine()
    {
        var settings = new Dictionary<string, string?>();
        if (arguments.Brokers is { } brokers) BrokerList.AddTo(settings, brokers);
        if (arguments.SecretPath is { } secret) settings["Identity:Feed:SecretFile"] = secret;
        foreach (var (index, address) in DoctorArguments.Parts(arguments.Management).Index())
            settings[string.Create(CultureInfo.InvariantCulture, $"Identity:Feed:Addresses:{index}")] = address;
        if (arguments.Data is not { } data) return settings;
        settings["Storage:Files:Folder"] = Path.Combine(data, "objects");
        settings["Ledger:Sqlite:Folder"] = DataFolder.LedgerOf(data);
        settings["Metering:Folder"] = Path.Combine(data, "usage");
        return settings;
    }

    private static IEnumerable<(string Name, string Path)> PathsOf(ConfigurationManager settings) =>
        Folders.Select(folder => (folder.Name, Path: settings[folder.Setting] ?? ""))
            .Where(folder => folder.Path.Length > 0);

    private static IEnumerable<(string Part, Func<CancellationToken, Task<IReadOnlyList<Finding>>> Examine)> Engines(
        IServiceProvider services)
    {
        if (services.GetService<IObjectStore>() is { } store)
            yield return ("store", new StoreDiagnostics(store, TimeProvider.System).RunAsync);
        if (services.GetService<IUsageLedger>() is { } ledger)
            yield return ("ledger", token => LedgerAsync(ledger, token));
        if (services.GetService<SqliteLedger>() is { } file)
            yield return ("room of ledger", _ => Task.FromResult(LedgerDiagnostics.Run(file)));
        foreach (var engine in EngineDiagnostics.Settings(services)) yield return engine;
        if (services.GetService<RabbitDiagnostics>() is { } brokers)
            yield return ("queue", token => EngineDiagnostics.QueueAsync(brokers, token));
        if (services.GetService<IIdentityFeed>() is { } feed)
            yield return ("feed", token => FeedAsync(feed, token));
    }

    private static async Task<IReadOnlyList<Finding>> LedgerAsync(
        IUsageLedger ledger, CancellationToken cancellationToken)
    {
        try
        {
            var now = TimeProvider.System.GetUtcNow();
            var epochs = await ledger.EpochsAsync(now - Remembered, cancellationToken).ToListAsync(cancellationToken);
            var freshness = UsageFreshness.Of(epochs, now);
            var seen = $"{freshness.Recorders} recorders are reporting usage";
            return freshness.Behind.Count == 0
                ? [Finding.Well("ledger", seen)]
                : [Finding.Poor("ledger", $"{seen}; these recorders are lagging: "
                    + string.Join(", ", freshness.Behind.Select(one => one.Recorder)))];
        }
        catch (UsageLedgerException exception)
        {
            return [Finding.Bad("ledger", exception.Message)];
        }
    }

    private static async Task<IReadOnlyList<Finding>> FeedAsync(
        IIdentityFeed feed, CancellationToken cancellationToken)
    {
        try
        {
            var digest = await feed.DigestAsync(new("doctor", IdentityRole.Sender), cancellationToken);
            return [Finding.Well("feed", $"{digest.Entries} plans, tenants and keys at revision {digest.Revision}")];
        }
        catch (IdentityFeedException exception)
        {
            return [Finding.Bad("feed", exception.Message)];
        }
    }

    private static async Task<Finding> OneAsync(
        string part, Func<CancellationToken, Task<Finding>> examine, CancellationToken cancellationToken) =>
        (await WithinAsync(part, async token => [await examine(token)], cancellationToken))[0];

    private static async Task<IReadOnlyList<Finding>> WithinAsync(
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
            return [Finding.Bad(part, $"The check timed out after {TimeLimit.TotalSeconds:0} s.")];
        }
    }
}
