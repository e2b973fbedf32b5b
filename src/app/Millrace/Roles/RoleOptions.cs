using System.CommandLine;
using System.CommandLine.Parsing;
using System.Globalization;
using Millrace.Hosting;
using Millrace.Hosting.Configuration;
using Millrace.Hosting.SingleServer;
using Millrace.Urls.Mounting;
using Millrace.Worker.Pool;

namespace Millrace.Roles;

/// <summary>Creates command-line options that several commands share.</summary>
internal static class RoleOptions
{
    public static Option<string> Urls(string description, string address) => new("--urls")
    {
        Description = description,
        DefaultValueFactory = _ => address,
    };

    public static Option<string?> MetricsUrls() => new("--metrics-urls")
    {
        Description = "URLs of a separate listener for metrics. By default, metrics are served at /metrics on the "
            + "addresses specified by --urls, and the metrics omit RabbitMQ addresses.",
    };

    /// <summary>Creates an option for a server URL. System.CommandLine has no built-in parser for URIs.</summary>
    public static Option<Uri> Address(string name, string description, string? address = null)
    {
        var option = new Option<Uri>(name)
        {
            Description = description,
            CustomParser = result => ParseAddress(result, result.Tokens.Single()),
        };
        if (address is not null) option.DefaultValueFactory = _ => new Uri(address);
        return option;
    }

    /// <summary>Creates an option for one or more server URLs.</summary>
    public static Option<Uri[]> Addresses(string name, string description, string address) => new(name)
    {
        Description = description,
        AllowMultipleArgumentsPerToken = true,
        DefaultValueFactory = _ => [new Uri(address)],
        CustomParser = result => [.. result.Tokens.Select(token => ParseAddress(result, token)).OfType<Uri>()],
    };

    /// <summary>Creates an option for an integer within an inclusive range.</summary>
    public static Option<int> Integer(string name, string description, int otherwise, int least, int most) => new(name)
    {
        Description = description,
        DefaultValueFactory = _ => otherwise,
        CustomParser = result =>
        {
            var text = result.Tokens.Single().Value;
            if (int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var value)
                && value >= least && value <= most)
            {
                return value;
            }
            result.AddError($"{name}: '{text}' is not an integer from {least} to {most}.");
            return otherwise;
        },
    };

    private static Uri? ParseAddress(ArgumentResult result, Token token)
    {
        var text = token.Value;
        var isAddress = Uri.TryCreate(text, UriKind.Absolute, out var address)
            && (address.Scheme == Uri.UriSchemeHttp || address.Scheme == Uri.UriSchemeHttps);
        if (!isAddress) result.AddError($"'{text}' is not a valid URL. Example: http://127.0.0.1:8080.");
        return isAddress ? address : null;
    }

    public static Option<bool> Open() => new("--open")
    {
        Description = "Accept requests without API keys or URL signatures. Allowed only on loopback addresses.",
    };

    public static Option<string?> Dialect(
        string description = "URL dialect to serve at the root. Default: imgproxy, or those in Pictures:Dialects.")
    {
        var option = new Option<string?>("--dialect") { Description = description, Recursive = true };
        option.AcceptOnlyFromAmong([.. UrlDialects.Names]);
        return option;
    }

    public static Option<int?> Kernels() => new("--kernels")
    {
        Description = "Number of kernels (sandboxed processes that each convert one image at a time). "
            + "Default: as many as the load needs, up to the number of CPUs plus one and what the memory allows.",
    };

    public static Option<string?> Name() => new("--name")
    {
        Description = "Name of this process in logs and listings. Default: the host name.",
    };

    public static Option<string> Brokers() => new("--brokers")
    {
        Description = "URLs of all RabbitMQ nodes (amqp://host:port or amqps://host:port), separated by semicolons. "
            + "Credentials come from MILLRACE_RABBIT_USER and MILLRACE_RABBIT_PASSWORD, or from files specified in "
            + "the settings.",
        Required = true,
    };

    public static Option<FileInfo> SecretFile() => new("--secret-file")
    {
        Description = "File that contains the secret shared by the region's edges and workers. The secret must have "
            + "at least 16 characters; 32 or more are recommended.",
        Required = true,
    };

    public static Option<FileInfo?> SettingsFile() => new("--settings")
    {
        Description = "JSON settings file. Environment variables and command-line options take precedence over it.",
    };

    public static Option<string> Sandbox()
    {
        var option = new Option<string>("--sandbox")
        {
            Description = "Action to take if a sandbox feature is unavailable. With 'required', startup fails. With "
                + "'best-effort', the process continues without the feature.",
            DefaultValueFactory = _ => "required",
        };
        option.AcceptOnlyFromAmong("required", "best-effort");
        return option;
    }

    public static Option<string> Log(bool defaultsToJson = false)
    {
        var option = new Option<string>("--log")
        {
            Description = "Format of the log on stderr: text or json.",
            DefaultValueFactory = _ => defaultsToJson ? "json" : "text",
        };
        option.AcceptOnlyFromAmong("text", "json");
        return option;
    }

    /// <summary>Converts the value of the <c>--sandbox</c> option to a <see cref="SandboxRequirement"/>.</summary>
    public static SandboxRequirement ToDemand(string text) =>
        text == "best-effort" ? SandboxRequirement.BestEffort : SandboxRequirement.Required;

    /// <summary>Reads <c>--settings</c> and the settings in <c>--data</c> with the precedence of a server.</summary>
    public static void AddSettingsFiles(ConfigurationManager settings, FileInfo? file, DirectoryInfo? data)
    {
        if (file is not null) Settings.AddFile(settings, file.FullName);
        if (data is null) return;
        if (!data.Exists) throw new UsageException($"--data: The directory '{data.FullName}' does not exist.");
        Settings.AddFile(settings, DataDirectory.GetSettingsPath(data.FullName), isOptional: true);
    }
}
