using System.CommandLine;
using Millrace.Hosting;
using Millrace.Hosting.Configuration;
using Millrace.Hosting.Imgproxy;
using Millrace.Hosting.Roles;
using Millrace.Hosting.SingleServer;
using Millrace.Imaging.Signing;
using Millrace.Urls;
using Millrace.Urls.Signing;

namespace Millrace.Url;

/// <summary>The <c>millrace url</c> command, which signs and explains image URLs.</summary>
internal static class UrlCommand
{
    private const string NoKeyMessage = "No signing key is configured. Use --key and --salt, set IMGPROXY_KEY and "
        + "IMGPROXY_SALT, or load the key from the settings with --data or --settings.";

    private static readonly Argument<string> Url = new("url")
    {
        Description = "Image URL or path, for example /rs:fill:300:200/plain/local:///photo.jpg.",
    };

    private static readonly Option<DirectoryInfo?> Data = new("--data")
    {
        Description = "Data directory of a server on this machine (serve --data). Its settings are used.",
        Recursive = true,
    };

    private static readonly Option<FileInfo?> SettingsFile = new("--settings")
    {
        Description = "JSON settings file, as used by an edge. Ignored if --data is given.",
        Recursive = true,
    };

    private static readonly Option<string?> Key = new("--key")
    {
        Description = "Signing key in hexadecimal. Default: the key in the settings, or IMGPROXY_KEY.",
        Recursive = true,
    };

    private static readonly Option<string?> Salt = new("--salt")
    {
        Description = "Signing salt in hexadecimal. Default: the salt in the settings, or IMGPROXY_SALT.",
        Recursive = true,
    };

    public static Command Create()
    {
        var sign = new Command("sign", "Signs an image URL and prints the signed URL.") { Url };
        sign.SetAction(parsed => RunAsync(parsed, Sign));
        var check = new Command("check", "Explains each part of an image URL and reports errors.") { Url };
        check.SetAction(parsed => RunAsync(parsed, Check));
        return new Command("url", "Signs and checks imgproxy-compatible image URLs.")
        {
            Data, SettingsFile, Key, Salt, sign, check,
        };
    }

    private static Task<int> RunAsync(ParseResult parsed, Func<ImageUrlParts, UrlCommandContext, int> run) =>
        RoleHost.GuardAsync(() =>
        {
            var terms = LoadContext(parsed);
            return Task.FromResult(run(ImageUrlParts.Split(parsed.GetRequiredValue(Url), terms.Rules), terms));
        });

    private static int Sign(ImageUrlParts address, UrlCommandContext terms)
    {
        if (terms.Pairs.Count == 0) return RoleHost.Fail(NoKeyMessage);
        if (address.Validate(terms.Rules) is { } refusal) return RoleHost.Fail(refusal.ToString());
        var signature = UrlSignature.Sign(address.Path, terms.Pairs[0], terms.SignatureSize);
        Console.Out.WriteLine($"{address.Origin}{terms.Rules.PathPrefix}{address.Info}/{signature}{address.Path}");
        return ExitCode.Done;
    }

    private static int Check(ImageUrlParts address, UrlCommandContext terms)
    {
        var lines = UrlExplanation.Explain(address, terms, TimeProvider.System).ToList();
        var width = Math.Min(lines.Max(line => line.Part.Length), 32);
        foreach (var line in lines) Console.Out.WriteLine($"{line.Part.PadRight(width)}  {line.Meaning}");
        return lines.Exists(line => line.IsRefused) ? ExitCode.Failed : ExitCode.Done;
    }

    private static UrlCommandContext LoadContext(ParseResult parsed)
    {
        var configuration = new ConfigurationManager();
        configuration.AddEnvironmentVariables();
        if (GetSettingsPath(parsed) is { } file) Settings.AddFile(configuration, file);
        ImgproxyVariables.AddTo(configuration);
        return new UrlCommandContext(UrlRules.Read(configuration), GetSigningPairs(parsed, configuration))
        {
            SignatureSize = configuration.GetValue("Pictures:SignatureSize", UrlSignature.BytesMax),
            Trusted = configuration.GetSection("Pictures:TrustedSignatures").Get<string[]>() ?? [],
        };
    }

    private static string? GetSettingsPath(ParseResult parsed)
    {
        if (parsed.GetValue(Data) is not { } data) return parsed.GetValue(SettingsFile)?.FullName;
        if (!data.Exists) throw new InvalidDataException($"--data: The directory '{data.FullName}' does not exist.");
        var file = DataDirectory.GetSettingsPath(data.FullName);
        return File.Exists(file) ? file : null;
    }

    private static IReadOnlyList<UrlSigningPair> GetSigningPairs(ParseResult parsed, IConfiguration configuration)
    {
        var (key, salt) = (parsed.GetValue(Key), parsed.GetValue(Salt));
        var pairs = key is null && salt is null
            ? UrlRules.ReadSigningPairs(configuration)
            : [new UrlSigningPair("--key", key ?? "", salt ?? "")];
        return pairs.All(pair => IsHexadecimal(pair.Key) && IsHexadecimal(pair.Salt))
            ? pairs
            : throw new InvalidDataException("The key and salt must each be an even number of hexadecimal digits.");
    }

    private static bool IsHexadecimal(string text) =>
        text.Length > 0 && text.Length % 2 == 0 && text.All(char.IsAsciiHexDigit);
}

/// <summary>The rules and signing keys used to parse and sign URLs.</summary>
internal sealed record UrlCommandContext(ImageUrlRules Rules, IReadOnlyList<UrlSigningPair> Pairs)
{
    public int SignatureSize { get; init; } = UrlSignature.BytesMax;

    public IReadOnlyList<string> Trusted { get; init; } = [];
}
