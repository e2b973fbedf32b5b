using System.CommandLine;
using Millrace.Connections;
using Millrace.Hosting;
using Millrace.Hosting.Roles;
using Millrace.Hosting.SingleServer;
using Millrace.Roles;

namespace Millrace.Admin;

/// <summary>
/// Connection and output options shared by the commands that call the management API.
/// </summary>
internal static class AdminOptions
{
    private const string AddressVariable = "MILLRACE_MANAGEMENT";
    private const string TokenVariable = "MILLRACE_TOKEN";

    public static readonly Option<DirectoryInfo?> Data = new("--data")
    {
        Description = "Data directory of a server running on this machine (serve --data). The server's URL and "
            + "credentials are read from it.",
        Recursive = true,
    };

    private static readonly Option<Uri> Management = RoleOptions.Address(
        "--management", $"URL of the management API. Default: the {AddressVariable} environment variable.");

    private static readonly Option<FileInfo?> TokenFile = new("--token-file")
    {
        Description = "File that contains the operator token on its first line. "
            + $"Default: the token in the {TokenVariable} environment variable.",
        Recursive = true,
    };

    private static readonly Option<bool> Json = new("--json")
    {
        Description = "Print the response as JSON instead of a table.",
        Recursive = true,
    };

    /// <summary>Adds the options to a command and all its subcommands.</summary>
    public static Command AddTo(Command command)
    {
        Management.Recursive = true;
        foreach (Option option in (Option[])[Data, Management, TokenFile, Json]) command.Add(option);
        return command;
    }

    /// <summary>Adds only the URL and token options, to a command that has its own <c>--data</c> option.</summary>
    public static void AddConnectionTo(Command command)
    {
        command.Add(Management);
        command.Add(TokenFile);
    }

    /// <summary>Returns whether the command line has the URL or token option.</summary>
    public static bool HasConnectionOption(ParseResult parsed) =>
        parsed.GetResult(Management) is not null || parsed.GetResult(TokenFile) is not null;

    /// <summary>Returns whether the environment names a management service.</summary>
    public static bool HasAddressVariable() =>
        !string.IsNullOrEmpty(Environment.GetEnvironmentVariable(AddressVariable));

    /// <summary>Creates a management client, runs an action with it and prints any error to stderr.</summary>
    /// <returns>An <see cref="ExitCode"/>.</returns>
    public static Task<int> RunAsync(ParseResult parsed, Func<AdminClient, Task<int>> act) =>
        RunAsync(() => ResolveConnection(parsed), parsed.GetValue(Json), act);

    /// <summary>Runs an action with a client for the server that uses a data directory.</summary>
    public static Task<int> RunAsync(DirectoryInfo data, Func<AdminClient, Task<int>> act) =>
        RunAsync(() => ResolveConnection(data), json: false, act);

    private static Task<int> RunAsync(
        Func<(Uri Address, string Token)> resolve, bool json, Func<AdminClient, Task<int>> act) =>
        RoleHost.GuardAsync(async () =>
        {
            var (address, token) = resolve();
            using var client = new AdminClient(address, token, json);
            return await client.GuardAsync(act);
        });

    private static (Uri Address, string Token) ResolveConnection(DirectoryInfo data)
    {
        var (address, file) = DataDirectory.GetManagementEndpoint(data);
        return (address, ReadToken(file));
    }

    private static (Uri Address, string Token) ResolveConnection(ParseResult parsed)
    {
        if (parsed.GetValue(Data) is { } data) return ResolveConnection(data);
        var asked = parsed.GetValue(Management) ?? ParseUrl(Environment.GetEnvironmentVariable(AddressVariable));
        var token = parsed.GetValue(TokenFile) is { } tokenFile
            ? ReadToken(tokenFile.FullName)
            : Environment.GetEnvironmentVariable(TokenVariable);
        return asked is not null && !string.IsNullOrWhiteSpace(token) ? (asked, token.Trim()) : throw new
            UsageException("Specify the server with --data DIR, or with --management URL and --token-file FILE "
                + $"(or the {AddressVariable} and {TokenVariable} environment variables).");
    }

    private static Uri? ParseUrl(string? text) =>
        Uri.TryCreate(text, UriKind.Absolute, out var address) && address.Scheme is "http" or "https"
            ? address
            : null;

    private static string ReadToken(string file) => SecretFile.Read(file, "a token");
}
