using Microsoft.Extensions.Options;
using Millrace.Configuration;
using Millrace.Hosting.Logging;
using Millrace.Imaging.Signing;
using Millrace.Urls;

namespace Millrace.Hosting.Imgproxy;

/// <summary>Loads the rules for parsing image URLs from the configuration.</summary>
internal static class UrlRules
{
    /// <summary>The setting for the dialect that is served at the root.</summary>
    public const string DialectSetting = "Pictures:Dialect";

    /// <summary>The setting for the tenant to which the server's own URLs belong.</summary>
    public const string SiteSetting = "Pictures:Site";

    // The container image sets IMGPROXY_BIND to this address, so its users have nothing to remove.
    private const string ContainerUrl = "http://0.0.0.0:8080";

    /// <summary>
    /// Registers the URL rules. Settings from <see cref="ImgproxyVariables"/> have the lowest precedence. Prints a
    /// warning to stderr for each unsupported variable.
    /// </summary>
    /// <param name="urls">The listen URLs from the command line.</param>
    public static void Add(WebApplicationBuilder builder, string urls)
    {
        foreach (var note in ImgproxyVariables.AddTo(builder.Configuration)) ConsoleLog.Print(LogLevel.Warning, note);
        if (ImgproxyVariables.GetListenUrl() is { } bind and not ContainerUrl && bind != urls)
            ConsoleLog.Print(LogLevel.Warning, $"--urls {urls} overrides IMGPROXY_BIND. Remove one of the two values.");
        AddServices(builder.Services);
    }

    /// <summary>Registers the URL rules without reading imgproxy's variables.</summary>
    public static void AddServices(IServiceCollection services)
    {
        services.AddSettings<UrlOptions>();
        services.AddSingleton(provider => provider.GetRequiredService<IOptions<UrlOptions>>().Value.ToRules());
    }

    /// <summary>Reads the URL rules without a host, for use by commands.</summary>
    /// <exception cref="UsageException">The settings are invalid. The message names the setting.</exception>
    public static ImageUrlRules Read(IConfiguration configuration)
    {
        var options = configuration.GetSection(UrlOptions.Section).Read<UrlOptions>() ?? new UrlOptions();
        return UrlOptionsValidator.FindErrors(options) is { Count: > 0 } errors
            ? throw new UsageException($"{UrlOptions.Section}: {string.Join("; ", errors)}")
            : options.ToRules();
    }

    /// <summary>Reads the key and salt pairs that sign URLs that do not belong to a tenant.</summary>
    public static IReadOnlyList<UrlSigningPair> ReadSigningPairs(IConfiguration configuration) =>
        [.. configuration.GetSection("Pictures:SigningPairs").GetChildren()
            .Select(pair => new UrlSigningPair(pair.Key, pair["Key"] ?? "", pair["Salt"] ?? ""))];
}
