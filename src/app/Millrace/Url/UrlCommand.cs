using System.CommandLine;
using Millrace.Hosting;
using Millrace.Hosting.Configuration;
using Millrace.Hosting.Imgproxy;
using Millrace.Hosting.Roles;
using Millrace.Hosting.SingleServer;
using Millrace.Imaging.Signing;
using Millrace.Roles;
using Millrace.Urls;
using Millrace.Urls.Mounting;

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
        Description = "Signing key in hexadecimal. For thumbor, the key is text unless --salt is given. Default: the "
            + "key in the settings, or IMGPROXY_KEY.",
        Recursive = true,
    };

    private static readonly Option<string?> Salt = new("--salt")
    {
        Description = "Signing salt in hexadecimal. Default: the salt in the settings, or IMGPROXY_SALT.",
        Recursive = true,
    };

    private static readonly Option<string?> Dialect = RoleOptions.Dialect(
        "Dialect of the URL. Default: the dialect that the settings mount at the URL's host name and path.");

    public static Command Create()
    {
        var sign = new Command("sign", "Signs an image URL and prints the signed URL.") { Url };
        sign.SetAction(parsed => RunAsync(parsed, Sign));
        var check = new Command("check", "Explains each part of an image URL and reports errors.") { Url };
        check.SetAction(parsed => RunAsync(parsed, Check));
        return new Command("url", "Signs and checks image URLs.")
        {
            Data, SettingsFile, Dialect, Key, Salt, sign, check,
        };
    }

    private static Task<int> RunAsync(ParseResult parsed, Func<UrlCommandContext, int> run) =>
        RoleHost.GuardAsync(() => Task.FromResult(run(LoadContext(parsed))));

    private static int Sign(UrlCommandContext context)
    {
        var (dialect, target) = (context.Mounted.Dialect, context.Location.Target);
        if (!dialect.HasSignatures)
            return RoleHost.Fail($"The dialect {dialect.Name} has no signatures. Use the URL as it is.");
        if (context.Signing.Pairs.Count == 0) return RoleHost.Fail(NoKeyMessage);
        if (context.IsImgproxy) target = ImageUrlParts.Split(target, context.Rules).Unsigned;
        if (context.ParseAsSigned(target) is InvalidUrl invalid) return RoleHost.Fail(invalid.Error.ToString());
        Console.Out.WriteLine(
            context.Location.Join(context.PathPrefix, context.Mounted, dialect.Sign(target, context.Signing)));
        return ExitCode.Done;
    }

    private static int Check(UrlCommandContext context)
    {
        var lines = DialectExplanation.Explain(context, TimeProvider.System).ToList();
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
        var context = UrlCommandContext.Create(parsed.GetRequiredValue(Url), parsed.GetValue(Dialect), configuration);
        return context with { Signing = context.Signing with { Pairs = GetSigningPairs(parsed, context) } };
    }

    private static string? GetSettingsPath(ParseResult parsed)
    {
        if (parsed.GetValue(Data) is not { } data) return parsed.GetValue(SettingsFile)?.FullName;
        if (!data.Exists) throw new InvalidDataException($"--data: The directory '{data.FullName}' does not exist.");
        var file = DataDirectory.GetSettingsPath(data.FullName);
        return File.Exists(file) ? file : null;
    }

    private static IReadOnlyList<UrlSigningPair> GetSigningPairs(ParseResult parsed, UrlCommandContext context)
    {
        var pairs = (parsed.GetValue(Key), parsed.GetValue(Salt)) switch
        {
            (null, null) => context.Signing.Pairs,
            ({ } text, null) when !context.IsImgproxy => [DialectMount.CreatePair(text)],
            var (key, salt) => [new UrlSigningPair("--key", key ?? "", salt ?? "")],
        };
        return pairs.All(pair => IsHexadecimal(pair.Key) && (!context.IsImgproxy || IsHexadecimal(pair.Salt)))
            ? pairs
            : throw new InvalidDataException("The key and salt must each be an even number of hexadecimal digits.");
    }

    private static bool IsHexadecimal(string text) =>
        text.Length > 0 && text.Length % 2 == 0 && text.All(char.IsAsciiHexDigit);
}
