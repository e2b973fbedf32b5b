using Millrace.Edge.Conversion;

namespace Millrace.Hosting.Imgproxy;

/// <summary>The defaults with which the <c>imgproxy</c> command behaves like imgproxy.</summary>
internal static class ImgproxyDefaults
{
    /// <summary>The origin of the defaults, for messages.</summary>
    public const string Origin = "a default of the imgproxy command";

    /// <summary>The version of Millrace, without the commit.</summary>
    public static string Version { get; } = new ConvertOptions().Build.Split('+')[0];

    /// <summary>The values of variables that are not set.</summary>
    public static IReadOnlyList<ImgproxyDefault> ForVariables { get; } =
    [
        new("BIND", ":8080", "The server listens on all interfaces. Set IMGPROXY_BIND to select one."),
        new("PREFERRED_FORMATS", "jpeg,png,gif"),
        new("ALWAYS_RASTERIZE_SVG", "false"),
        new("MAX_ANIMATION_FRAMES", "1"),
        new("MAX_SRC_RESOLUTION", "50"),
        new("TTL", "31536000"),
        new("USE_LAST_MODIFIED", "true"),
        new("USER_AGENT", "imgproxy (Millrace/%current_version)"),
    ];

    /// <summary>Returns the URL on which the command listens.</summary>
    public static string GetListenUrl(Variables given)
    {
        var all = Complete(given);
        return ListenAddress.ToUrl(all.Find("BIND")!, all.Find("NETWORK"));
    }

    /// <summary>Adds the variables and then the defaults, each with the lowest precedence.</summary>
    /// <param name="configuration">A configuration that already has all other sources.</param>
    /// <returns>The risk of each default that applies and is less safe than that of <c>millrace serve</c>.</returns>
    /// <exception cref="UsageException">A variable is invalid. The message names the variable.</exception>
    public static IReadOnlyList<string> AddTo(ConfigurationManager configuration, Variables given)
    {
        // Both sources take their values from one translation, because a setting can combine several variables.
        var (own, all) = (ImgproxyVariables.Translate(given), ImgproxyVariables.Translate(Complete(given)));
        configuration.Sources.Insert(
            0, new ImgproxySource([.. all.Where(setting => own.ContainsKey(setting.Key))], ImgproxyVariables.Origin));
        var settings = GetSettings(configuration, given).Where(setting => configuration[setting.Name] is null).ToList();
        var values = settings.Select(setting => KeyValuePair.Create(setting.Name, (string?)setting.Value));
        configuration.Sources.Insert(0, new ImgproxySource([.. all, .. values], Origin));
        return [.. GetUnset(given).Concat(settings).Select(each => each.Risk).OfType<string>()];
    }

    private static IEnumerable<ImgproxyDefault> GetUnset(Variables given) =>
        ForVariables.Where(variable => given.Find(variable.Name) is null);

    private static Variables Complete(Variables given)
    {
        var all = GetUnset(given).Aggregate(given, (known, unset) => known.With(unset.Name, unset.Value));
        if (given.Find("BIND") is null && Environment.GetEnvironmentVariable("PORT") is { Length: > 0 } port)
            all = all.With("BIND", ":" + port);

        // An imgproxy worker is a thread that also downloads, so large values are common. A kernel is a process.
        var kernelsMax = 2 * Environment.ProcessorCount;
        return all.Workers > kernelsMax ? all.With("WORKERS", VariableMaps.Format(kernelsMax)) : all;
    }

    private static IEnumerable<ImgproxyDefault> GetSettings(ConfigurationManager configuration, Variables given)
    {
        if (UrlRules.ReadSigningPairs(configuration).Count == 0)
        {
            yield return new("Pictures:AllowUnsigned", "true",
                "URLs need no signature. Set IMGPROXY_KEY and IMGPROXY_SALT to require one.");
        }
        yield return new("Outbound:AllowHttp", "true",
            "Sources can use unencrypted HTTP. Set Outbound__AllowHttp=false to require HTTPS.");
        yield return new("Outbound:AllowAllPorts", "true",
            "Sources can use any port. Set Outbound__AllowAllPorts=false to block the system ports.");
        yield return new("Worker:Pool:Sandbox", "FilterRequired");
        yield return new("Pictures:Url:KeepPalette", "true");
        yield return new("Pictures:Url:KeepDamagedJpeg", "true");
        yield return new("Metering:Enabled", "false");
        yield return new("Telemetry:RequestDetails", "Failures");

        // Only imgproxy Pro has these URLs.
        if (given.Find("LICENSE_KEY") is null) yield return new("Pictures:Info:Enabled", "false");
    }
}

/// <summary>The default of a variable or a setting.</summary>
/// <param name="Risk">How the default is less safe than that of <c>millrace serve</c>, or null if it is not.</param>
internal sealed record ImgproxyDefault(string Name, string Value, string? Risk = null);
