using System.Security.Cryptography;
using Millrace.Configuration;
using Millrace.Core.Identity;
using Millrace.Edge.Delivery;
using Millrace.Edge.Delivery.Owners;
using Millrace.Edge.Delivery.Pipeline;
using Millrace.Edge.Delivery.Sources;
using Millrace.Hosting.Configuration;
using Millrace.Hosting.Imgproxy;
using Millrace.Hosting.Logging;
using Millrace.Management;
using Millrace.Management.ImageUrls;
using Millrace.Management.Operators;
using Millrace.Urls.Inspection;
using Millrace.WebConsole;

namespace Millrace.Hosting.Roles;

/// <summary>Configures the management service, both as its own role and embedded in <c>millrace serve</c>.</summary>
internal static class ManagementHost
{
    /// <summary>Creates an application builder with all management services.</summary>
    /// <param name="urls">The listen URLs, separated by semicolons.</param>
    /// <param name="settingsPaths">JSON settings files. Later files override earlier ones.</param>
    /// <param name="settings">Settings from the command line, which take precedence.</param>
    public static WebApplicationBuilder Compose(
        string urls, IEnumerable<string> settingsPaths, Dictionary<string, string?> settings, bool jsonLog)
    {
        var builder = Settings.CreateBuilder();
        foreach (var path in settingsPaths) Settings.AddFile(builder.Configuration, path);
        builder.Configuration.AddInMemoryCollection(settings);
        builder.WebHost.UseUrls(urls);
        builder.WebHost.UseKestrelHttpsConfiguration();
        ConsoleLog.Use(builder.Logging, jsonLog, LogLevel.Information);
        builder.Services.AddManagementStore();
        builder.Services.AddSingleton(provider =>
            new Lazy<EdgeUrlSettings>(() => ReadUrlSettings(provider.GetRequiredService<IConfiguration>())));
        builder.Services.AddSingleton(new SiteTenant(builder.Configuration[UrlRules.SiteSetting] ?? ""));
        builder.Services.AddSingleton(new OidcConsoleClient(
            builder.Configuration[$"{ConsoleOptions.Section}:{nameof(ConsoleOptions.OidcClientId)}"] ?? ""));
        builder.Services.AddManagementHttp(RandomNumberGenerator.GetInt32(int.MaxValue));
        ManagementReports.Add(builder.Services);
        return builder;
    }

    // Management signs URLs that edges verify, so it reads the same settings and variables as an edge.
    private static EdgeUrlSettings ReadUrlSettings(IConfiguration own)
    {
        var builder = new ConfigurationBuilder().AddConfiguration(own);
        ImgproxyVariables.AddTo(builder);
        var configuration = builder.Build();
        var serving = configuration.GetSection(ImageServingOptions.Section).Read<ImageServingOptions>() ?? new();
        var sources = configuration.GetSection(SourceOptions.Section).Read<SourceOptions>() ?? new();
        var rules = UrlRules.Read(configuration);
        var dialects = ServerDialects.Check(serving) is null ? new ServerDialects(serving, sources, rules).All : [];
        var server = new UrlOwner(rules.PathPrefix, serving.CreateSigningPolicy(isOpen: false), dialects);
        var watermark = configuration.GetSection(WatermarkOptions.Section).Read<WatermarkOptions>() ?? new();
        var hasWatermark = watermark is not { Path: "", Source: "", Data: "" };
        return new(rules, serving.SignatureSize) { Server = server, HasWatermark = hasWatermark };
    }
}
