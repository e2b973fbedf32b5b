using Millrace.Core.Availability;
using Millrace.Edge.Http.Telemetry;
using Millrace.Hosting.Configuration;
using Millrace.Management;
using Millrace.Management.Operators;
using Millrace.Management.Store;

namespace Millrace.Hosting.Roles;

/// <summary>Runs the management service as a separate process.</summary>
internal static class ManagementRole
{
    /// <summary>Runs the role until it is stopped, and returns an <see cref="ExitCode"/>.</summary>
    /// <param name="resetToken">Replaces the first owner's token and prints it, instead of serving.</param>
    public static async Task<int> RunAsync(
        RoleArguments arguments, bool resetToken, CancellationToken cancellationToken)
    {
        string[] settings = arguments.SettingsFile is { } file ? [file.FullName] : [];
        var builder = ManagementHost.Compose(arguments.Urls, settings, arguments.Overrides, arguments.JsonLog);
        if (resetToken) return await ResetAsync(builder, cancellationToken);
        builder.Services.AddSingleton<DatabaseWaitObserver>(
            provider => provider.GetRequiredService<SystemdNotifier>().NotifyWaiting);
        ResponseCountStore.Add(builder, ServiceDefinition.Management);
        var first = FirstToken.GetFile(builder.Configuration);
        builder.Services.AddOwnerBootstrap();
        builder.Services.AddSingleton(first).AddSingleton<FirstToken>();
        builder.Services.AddHostedService(provider => provider.GetRequiredService<FirstToken>());
        ConsoleHosting.Add(builder, ConsoleHosting.DescribeManagement);
        builder.Services.AddMillraceTelemetry(builder.Configuration, "manage");
        return await RoleHost.RunAsync(builder, Map, GetReadyMessage, cancellationToken, first);
    }

    private static async Task<int> ResetAsync(WebApplicationBuilder builder, CancellationToken cancellationToken)
    {
        if (Settings.Validate(builder.Services) is { Count: > 0 } failures) return RoleHost.Fail([.. failures]);
        await using var app = builder.Build();
        await app.Services.OpenManagementStoreAsync(cancellationToken);
        Console.Out.WriteLine(await app.Services.GetRequiredService<OperatorTokens>().ResetAsync(cancellationToken));
        FirstToken.GetFile(builder.Configuration).Delete();
        return ExitCode.Done;
    }

    private static void Map(WebApplication app)
    {
        ConsoleHosting.Use(app);
        app.MapManagement();
        app.MapMillraceTelemetry();
    }

    private static string GetReadyMessage(WebApplication app, string address)
    {
        var ready = $"millrace manage is ready: {address} (more at {address}/docs)";
        var token = app.Services.GetRequiredService<FirstToken>().GetStartupMessage();
        return (token is null ? ready : $"{ready}\n{token}") + ConsoleHosting.BuildMessage(app, address);
    }
}
