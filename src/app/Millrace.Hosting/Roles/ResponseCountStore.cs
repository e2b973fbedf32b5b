using System.ComponentModel.DataAnnotations;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Options;
using Millrace.Configuration;
using Millrace.Core.Availability;
using Millrace.Primitives.Files;

namespace Millrace.Hosting.Roles;

/// <summary>
/// Periodically saves the response counts of this process's services, so that 30-day availability figures survive a
/// restart. Without a configured directory, the counts cover only the time since startup. Each file is replaced
/// atomically. Both a crash and a graceful shutdown lose the counts since the last save.
/// </summary>
internal sealed partial class ResponseCountStore(
    ResponseCounters answers, IReadOnlyList<ServiceDefinition> services, IOptions<ServiceOptions> options,
    TimeProvider time,
    ILogger<ResponseCountStore> log) : BackgroundService
{
    private const string FolderSetting = ServiceOptions.Section + ":Folder";

    /// <summary>
    /// Registers the store. Call this before adding services that handle requests, so that the counts are restored
    /// first. Call it after <see cref="UsageRecording.Add"/>, whose directory is the default location.
    /// </summary>
    /// <param name="builder">A builder whose configuration is fully loaded.</param>
    /// <param name="services">The services that run in this process.</param>
    public static void Add(WebApplicationBuilder builder, params ServiceDefinition[] services)
    {
        if (string.IsNullOrEmpty(builder.Configuration[FolderSetting]))
            builder.Configuration[FolderSetting] = UsageRecording.GetDirectory(builder.Configuration);
        builder.Services.AddSettings<ServiceOptions>();
        builder.Services.TryAddSingleton(TimeProvider.System);
        builder.Services.TryAddSingleton<ResponseCounters>();
        builder.Services.AddSingleton<IReadOnlyList<ServiceDefinition>>(services);
        builder.Services.AddHostedService<ResponseCountStore>();
    }

    public override Task StartAsync(CancellationToken cancellationToken)
    {
        if (options.Value.Folder is { } folder)
        {
            foreach (var service in services) Restore(GetPath(folder, service), answers.GetCounter(service));
        }
        return base.StartAsync(cancellationToken);
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        if (options.Value.Folder is not { } folder) return;
        using var timer = new PeriodicTimer(options.Value.KeepInterval, time);
        try
        {
            while (await timer.WaitForNextTickAsync(stoppingToken))
            {
                foreach (var service in services) Save(GetPath(folder, service), answers.GetCounter(service));
            }
        }
        catch (OperationCanceledException)
        {
            // The host is shutting down.
        }
    }

    private void Restore(string path, ResponseCounter tally)
    {
        try
        {
            if (!File.Exists(path)) return;
            var history = ResponseHistorySerializer.Read(File.ReadAllBytes(path));
            if (history is null || !tally.Restore(history)) LogDisbelieved(path);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            LogUnread(path, exception);
        }
    }

    private void Save(string path, ResponseCounter tally)
    {
        try
        {
            Directory.CreateDirectory(Path.GetDirectoryName(path)!);
            AtomicFile.Write(path, ResponseHistorySerializer.Write(tally.GetHistory()), Durability.OldOrNew);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            LogUnkept(path, exception);
        }
    }

    private static string GetPath(string folder, ServiceDefinition service) =>
        Path.GetFullPath(Path.Combine(folder, $"answers.{service.Role}"));

    [LoggerMessage(1050, LogLevel.Warning,
        "{Path} is corrupt or dated in the future; availability statistics restart from zero")]
    private partial void LogDisbelieved(string path);

    [LoggerMessage(1051, LogLevel.Warning, "{Path} could not be read; availability statistics restart from zero")]
    private partial void LogUnread(string path, Exception exception);

    [LoggerMessage(1052, LogLevel.Warning,
        "{Path} could not be written; a restart will lose recent availability statistics")]
    private partial void LogUnkept(string path, Exception exception);
}

/// <summary>
/// Options for saving the response counts from which availability is calculated. Configuration section: <c>Service</c>.
/// </summary>
public sealed record ServiceOptions
{
    /// <summary>The name of the configuration section.</summary>
    public const string Section = "Service";

    /// <summary>
    /// Directory for the response counts behind the availability figures. It is created if missing and must not be
    /// shared with another process. <c>millrace serve</c> always uses <c>answers</c> in its data directory, and
    /// management on SQLite always uses the database file's directory. Default: the usage journal's directory for an
    /// edge or worker. Otherwise, the counts are not saved.
    /// </summary>
    public string? Folder { get; init; }

    /// <summary>Interval at which the response counts are saved. Range: 1 s to 1 h. Default: 10 s.</summary>
    [Range(typeof(TimeSpan), "00:00:01", "01:00:00")]
    public TimeSpan KeepInterval { get; init; } = TimeSpan.FromSeconds(10);
}
