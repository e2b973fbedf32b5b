using Microsoft.Extensions.Options;
using Millrace.Imaging.Signing;
using Millrace.Urls;

namespace Millrace.Hosting.Imgproxy;

/// <summary>Adds how picture URLs are read to a role that serves them.</summary>
internal static class UrlRules
{
    /// <summary>
    /// Adds the rules of the settings, those of <see cref="ImgproxyVariables"/> below all others. Says on stderr which
    /// of the variables have no effect.
    /// </summary>
    public static void Add(WebApplicationBuilder builder)
    {
        foreach (var note in ImgproxyVariables.AddTo(builder.Configuration))
            Console.Error.WriteLine("millrace: " + note);
        builder.Services.AddOptions<UrlOptions>().BindConfiguration(UrlOptions.Section).ValidateOnStart();
        builder.Services.AddSingleton<IValidateOptions<UrlOptions>, UrlOptionsValidator>();
        builder.Services.AddSingleton(provider => provider.GetRequiredService<IOptions<UrlOptions>>().Value.Rules());
    }

    /// <summary>The rules of a configuration, for whoever serves nothing.</summary>
    /// <exception cref="InvalidDataException">They are wrong; the message says where.</exception>
    public static PictureUrlRules Read(IConfiguration configuration)
    {
        var options = configuration.GetSection(UrlOptions.Section).Get<UrlOptions>() ?? new UrlOptions();
        var checks = new UrlOptionsValidator().Validate(null, options);
        return checks.Failed
            ? throw new InvalidDataException($"{UrlOptions.Section}: {checks.FailureMessage}")
            : options.Rules();
    }

    /// <summary>The pairs that sign the server's own URLs.</summary>
    public static IReadOnlyList<UrlSigningPair> Pairs(IConfiguration configuration) =>
        [.. configuration.GetSection("Pictures:SigningPairs").GetChildren()
            .Select(pair => new UrlSigningPair(pair.Key, pair["Key"] ?? "", pair["Salt"] ?? ""))];
}
