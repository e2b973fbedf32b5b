using System.CommandLine;
using Millrace.Hosting;
using Millrace.Hosting.Imgproxy;
using Millrace.Hosting.Roles;
using Millrace.Hosting.SingleServer;
using Millrace.Imaging.Signing;
using Millrace.Urls;
using Millrace.Urls.Signing;

namespace Millrace.Url;

/// <summary><c>millrace url sign|check</c>: makes signed picture URLs, and says what one asks for.</summary>
internal static class UrlCommand
{
    private const string NoKey = "There is no key: name one with --key and --salt, IMGPROXY_KEY and IMGPROXY_SALT, or "
        + "the settings with --data or --settings.";

    private static readonly Argument<string> Url = new("url")
    {
        Description = "The URL of a picture, or its path: /rs:fill:300:200/plain/local:///photo.jpg.",
    };

    private static readonly Option<DirectoryInfo?> Data = new("--data")
    {
        Description = "Folder of a server of this machine (serve --data), whose settings hold.",
        Recursive = true,
    };

    private static readonly Option<FileInfo?> SettingsFile = new("--settings")
    {
        Description = "JSON file with settings, as an edge has it.",
        Recursive = true,
    };

    private static readonly Option<string?> Key = new("--key")
    {
        Description = "Key that signs, in hexadecimal digits. Default: that of the settings, or IMGPROXY_KEY.",
        Recursive = true,
    };

    private static readonly Option<string?> Salt = new("--salt")
    {
        Description = "Salt of the signature, in hexadecimal digits. Default: that of the settings, or IMGPROXY_SALT.",
        Recursive = true,
    };

    public static Command Create()
    {
        var sign = new Command("sign", "Signs the URL of a picture.") { Url };
        sign.SetAction(parsed => RunAsync(parsed, Sign));
        var check = new Command("check", "Says what the URL of a picture asks for, and what would be refused.") { Url };
        check.SetAction(parsed => RunAsync(parsed, Check));
        return new Command("url", "URLs of pictures, as imgproxy has them.")
        {
            Data, SettingsFile, Key, Salt, sign, check,
        };
    }

    private static Task<int> RunAsync(ParseResult parsed, Func<PictureAddress, UrlTerms, int> run) =>
        RoleHost.GuardAsync(() =>
        {
            var terms = Terms(parsed);
            return Task.FromResult(run(PictureAddress.Split(parsed.GetRequiredValue(Url), terms.Rules), terms));
        });

    private static int Sign(PictureAddress address, UrlTerms terms)
    {
        if (terms.Pairs.Count == 0) return RoleHost.Refuse(NoKey);
        if (address.Refusal(terms.Rules) is { } refusal) return RoleHost.Refuse(refusal.ToString());
        var signature = UrlSignature.Sign(address.Path, terms.Pairs[0], terms.SignatureSize);
        Console.Out.WriteLine($"{address.Origin}{terms.Rules.PathPrefix}{address.Info}/{signature}{address.Path}");
        return ExitCode.Done;
    }

    private static int Check(PictureAddress address, UrlTerms terms)
    {
        var lines = UrlExplanation.Of(address, terms, TimeProvider.System).ToList();
        var width = Math.Min(lines.Max(line => line.Part.Length), 32);
        foreach (var line in lines) Console.Out.WriteLine($"{line.Part.PadRight(width)}  {line.Meaning}");
        return lines.Exists(line => line.IsRefused) ? ExitCode.Failed : ExitCode.Done;
    }

    private static UrlTerms Terms(ParseResult parsed)
    {
        var configuration = new ConfigurationManager();
        configuration.AddEnvironmentVariables();
        if (SettingsOf(parsed) is { } file) Settings.AddFile(configuration, file);
        ImgproxyVariables.AddTo(configuration);
        return new UrlTerms(UrlRules.Read(configuration), Pairs(parsed, configuration))
        {
            SignatureSize = configuration.GetValue("Pictures:SignatureSize", UrlSignature.BytesMax),
            Trusted = configuration.GetSection("Pictures:TrustedSignatures").Get<string[]>() ?? [],
        };
    }

    private static string? SettingsOf(ParseResult parsed)
    {
        if (parsed.GetValue(Data) is not { } data) return parsed.GetValue(SettingsFile)?.FullName;
        if (!data.Exists) throw new InvalidDataException($"There is no folder '{data.FullName}'.");
        var file = DataFolder.SettingsOf(data.FullName);
        return File.Exists(file) ? file : null;
    }

    private static IReadOnlyList<UrlSigningPair> Pairs(ParseResult parsed, IConfiguration configuration)
    {
        var (key, salt) = (parsed.GetValue(Key), parsed.GetValue(Salt));
        var pairs = key is null && salt is null
            ? UrlRules.Pairs(configuration)
            : [new UrlSigningPair("--key", key ?? "", salt ?? "")];
        return pairs.All(pair => IsHexadecimal(pair.Key) && IsHexadecimal(pair.Salt))
            ? pairs
            : throw new InvalidDataException("Key and salt must both be there, in pairs of hexadecimal digits.");
    }

    private static bool IsHexadecimal(string text) =>
        text.Length > 0 && text.Length % 2 == 0 && text.All(char.IsAsciiHexDigit);
}

/// <summary>By what URLs are read and signed.</summary>
internal sealed record UrlTerms(PictureUrlRules Rules, IReadOnlyList<UrlSigningPair> Pairs)
{
    public int SignatureSize { get; init; } = UrlSignature.BytesMax;

    public IReadOnlyList<string> Trusted { get; init; } = [];
}
