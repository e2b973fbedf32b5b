using System.CommandLine;
using Millrace.Admin;
using Millrace.Core.Originals;
using Millrace.Hosting;
using Millrace.Hosting.Imgproxy;
using Millrace.Hosting.Roles;
using Millrace.Hosting.SingleServer;
using Millrace.Imaging.Signing;
using Millrace.Roles;
using Millrace.Urls.Inspection;
using Millrace.Urls.Mounting;

namespace Millrace.Url;

/// <summary>The <c>millrace url</c> command, which signs and explains image URLs.</summary>
internal static class UrlCommand
{
    private const string NoKeyMessage = "No signing key is configured. Use --key and --salt, set IMGPROXY_KEY and "
        + "IMGPROXY_SALT, or load the key from the settings with --data or --settings. A pair from the console or from "
        + "'millrace signing-pairs' needs a running server, and either Pictures:Site in those settings or --tenant.";

    private const string NoTenantMessage = "the URL names no tenant, so it cannot use originals that were stored with "
        + "an API key; set Pictures:Site, or sign it with --tenant NAME";

    private static readonly Argument<string> Url = new("url")
    {
        Description = "Image URL or path, for example /rs:fill:300:200/plain/local:///photo.jpg.",
    };

    private static readonly Option<DirectoryInfo?> Data = new("--data")
    {
        Description = "Data directory of a server on this machine (serve --data). Its settings are used, and its "
            + "tenants' settings if the server is running.",
        Recursive = true,
    };

    private static readonly Option<FileInfo?> SettingsFile = new("--settings")
    {
        Description = "JSON settings file, as used by the server. The settings in --data take precedence.",
        Recursive = true,
    };

    private static readonly Option<string?> Tenant = new("--tenant")
    {
        Description = "Name or ID of the tenant whose signing pairs, presets and sources apply. Requires a running "
            + "server. Default: the tenant in the URL's /t/TENANT/ prefix, the tenant of its host name, or "
            + "Pictures:Site.",
        Recursive = true,
    };

    private static readonly Option<string?> Key = new("--key")
    {
        Description = "Signing key in hexadecimal. Without --salt, it is text for thumbor and imgix, and Base64 for "
            + "imagesharp. Default: the key in the settings, or IMGPROXY_KEY.",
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
        sign.SetAction((parsed, cancellationToken) => RunAsync(parsed, Sign, SignAsync, cancellationToken));
        AdminOptions.AddConnectionTo(sign);
        var check = new Command("check", "Explains each part of an image URL and reports errors.") { Url };
        check.SetAction((parsed, cancellationToken) => RunAsync(parsed, Check, CheckAsync, cancellationToken));
        AdminOptions.AddConnectionTo(check);
        return new Command("url", "Signs and checks image URLs.")
        {
            Data, SettingsFile, Tenant, Dialect, Key, Salt, ImgproxyOption.Option, sign, check,
        };
    }

    // Without a site, the server's own URLs are handled from the settings, so no server needs to be running. The same
    // applies to any URL with --key.
    private static Task<int> RunAsync(
        ParseResult parsed, Func<ConfiguredUrl, int> local, Func<TenantUrlClient, string, Task<int>> remote,
        CancellationToken cancellationToken) => RoleHost.GuardAsync(async () =>
    {
        var (url, configuration) = (parsed.GetRequiredValue(Url), LoadSettings(parsed));
        if (url.Contains('#', StringComparison.Ordinal))
            Console.Error.WriteLine("millrace: warning: the URL ends at '#'. In a file name, write %23 instead.");
        var location = UrlLocation.Split(url, UrlRules.Read(configuration).PathPrefix);
        var site = GetSite(configuration);
        if (!UsesManagement(parsed, location, site)) return local(Configure(parsed, location, configuration));
        var tenant = GetNamedTenant(parsed, location);
        var status = tenant is not null ? ExitCode.Done : await ConnectAsync(parsed, async client =>
        {
            tenant = await FindOwnerAsync(client, location, site, cancellationToken);
            return ExitCode.Done;
        });
        if (tenant is not null)
            return await ConnectAsync(parsed, client => remote(new(client, tenant, cancellationToken), url));
        if (status != ExitCode.Done)
        {
            if (AdminOptions.HasConnectionOption(parsed)) return status;
            Console.Error.WriteLine("millrace: Using the server's own settings, because the tenants are unavailable.");
        }
        return local(Configure(parsed, location, configuration));
    });

    private static string? GetSite(ConfigurationManager configuration) =>
        configuration[UrlRules.SiteSetting] is { Length: > 0 } name ? name : null;

    private static async Task<string?> FindOwnerAsync(
        AdminClient client, UrlLocation location, string? site, CancellationToken cancellationToken)
    {
        if (!HasHostName(location)) return site;
        return await TenantUrlClient.FindByHostAsync(client, location.Host, cancellationToken) ?? site;
    }

    private static string? GetNamedTenant(ParseResult parsed, UrlLocation location) =>
        parsed.GetValue(Tenant) ?? (location.Tenant is { } segment ? Uri.UnescapeDataString(segment) : null);

    private static bool UsesManagement(ParseResult parsed, UrlLocation location, string? site)
    {
        var hasOverride = (parsed.GetValue(Key) ?? parsed.GetValue(Salt) ?? parsed.GetValue(Dialect)) is not null;
        if (parsed.GetValue(Tenant) is not null)
        {
            if (!hasOverride) return true;
            throw new UsageException("--tenant cannot be combined with --key, --salt or --dialect.");
        }
        return !hasOverride && CanAskForTenant(parsed, location, site);
    }

    private static bool CanAskForTenant(ParseResult parsed, UrlLocation location, string? site)
    {
        if (location.Tenant is null && site is null) return HasHostName(location) && NamesManagement(parsed);
        if (NamesManagement(parsed)) return true;
        return parsed.GetValue(Data) is null && AdminOptions.HasAddressVariable();
    }

    private static bool HasHostName(UrlLocation location) => Uri.CheckHostName(location.Host) == UriHostNameType.Dns;

    private static bool NamesManagement(ParseResult parsed) => AdminOptions.HasConnectionOption(parsed)
        || (parsed.GetValue(Data) is { } data && DataDirectory.HasManagement(data));

    private static Task<int> ConnectAsync(ParseResult parsed, Func<AdminClient, Task<int>> act) =>
        parsed.GetValue(Data) is { } data && !AdminOptions.HasConnectionOption(parsed)
            ? AdminOptions.RunAsync(data, act)
            : AdminOptions.RunAsync(parsed, act);

    private static async Task<int> SignAsync(TenantUrlClient client, string url)
    {
        Console.Out.WriteLine((await client.SignAsync(url)).Url);
        return ExitCode.Done;
    }

    private static async Task<int> CheckAsync(TenantUrlClient client, string url) =>
        Print(await client.ExplainAsync(url));

    private static int Sign(ConfiguredUrl url)
    {
        if (!url.Mount.Dialect.HasSignatures)
            return RoleHost.Fail($"The dialect {url.Mount.Dialect.Name} has no signatures. Use the URL as it is.");
        var result = UrlSigner.Sign(url.Location, url.Owner);
        if (result is not SigningResult.Done { Url.IsSigned: true } done)
            return RoleHost.Fail(result is SigningResult.Invalid invalid ? invalid.Reason : NoKeyMessage);
        if (LacksTenant(url)) Console.Error.WriteLine($"millrace: warning: {NoTenantMessage}.");
        Console.Out.WriteLine(done.Url.Url);
        return ExitCode.Done;
    }

    private static int Check(ConfiguredUrl url)
    {
        UrlPart[] tenant = url.Location.Tenant is { } name
            ? [new("tenant", $"{name}; its own keys, presets, sources and dialects were not loaded")]
            : LacksTenant(url) ? [new("warning", NoTenantMessage)] : [];
        return Print(UrlExplanation.Explain(url.Location, url.Owner, TimeProvider.System, tenant));
    }

    // This is not an error, because such a URL still serves the originals that were stored with --open.
    private static bool LacksTenant(ConfiguredUrl url) => url.Owner.Model == UrlModel.Server
        && OriginalPath.IsSource(UrlExplanation.Explain(url.Location, url.Owner, TimeProvider.System).Source);

    private static int Print(ExplainedUrl explained)
    {
        var width = Math.Min(explained.Parts.Max(line => line.Part.Length), 32);
        foreach (var line in explained.Parts) Console.Out.WriteLine($"{line.Part.PadRight(width)}  {line.Meaning}");
        return explained.Valid ? ExitCode.Done : ExitCode.Failed;
    }

    private static ConfigurationManager LoadSettings(ParseResult parsed)
    {
        var configuration = new ConfigurationManager();
        configuration.AddEnvironmentVariables();
        RoleOptions.AddSettingsFiles(configuration, parsed.GetValue(SettingsFile), parsed.GetValue(Data));
        ImgproxyOption.AddVariables(configuration, parsed);
        return configuration;
    }

    private static ConfiguredUrl Configure(ParseResult parsed, UrlLocation location, ConfigurationManager configuration)
    {
        var url = ConfiguredUrl.Create(location, parsed.GetValue(Dialect), configuration);
        var dialect = url.Owner.Dialects[0];
        var signing = url.Mount.Apply(url.Owner.Signing) with { Pairs = GetSigningPairs(parsed, url) };

        // The key on the command line also replaces the dialect's own key.
        var mount = url.Mount.WithoutKey();
        var bypassesTenants = location.Tenant is null && NamesManagement(parsed)
            && configuration["Pictures:Tenant"] is null && GetSite(configuration) is null;
        var model = bypassesTenants ? UrlModel.Server : UrlModel.Only;
        return url with
        {
            Owner = url.Owner with { Signing = signing, Dialects = [dialect with { Mount = mount }], Model = model },
        };
    }

    private static IReadOnlyList<UrlSigningPair> GetSigningPairs(ParseResult parsed, ConfiguredUrl url)
    {
        var isImgproxy = url.Mount.Dialect == UrlDialects.Default;
        var pairs = (parsed.GetValue(Key), parsed.GetValue(Salt)) switch
        {
            (null, null) => url.Mount.Apply(url.Owner.Signing).Pairs,
            ({ } text, null) when !isImgproxy => [DialectMount.CreatePair(url.Mount.Dialect.DecodeKey(text)
                ?? throw new UsageException("The key must be in Base64, like Umbraco's HMACSecretKey."))],
            var (key, salt) => [new UrlSigningPair("--key", key ?? "", salt ?? "")],
        };
        return pairs.All(pair => IsHexadecimal(pair.Key) && (!isImgproxy || IsHexadecimal(pair.Salt)))
            ? pairs
            : throw new UsageException("The key and salt must each be an even number of hexadecimal digits.");
    }

    private static bool IsHexadecimal(string text) =>
        text.Length > 0 && text.Length % 2 == 0 && text.All(char.IsAsciiHexDigit);
}
