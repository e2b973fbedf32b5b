using System.CommandLine;
using System.Net.Sockets;
using Millrace.Health;
using Millrace.Hosting;
using Millrace.Hosting.Imgproxy;
using Millrace.Hosting.Roles;
using Millrace.Hosting.SingleServer;

namespace Millrace.Imgproxy;

/// <summary>The <c>millrace imgproxy</c> command, which has the command line and the defaults of imgproxy.</summary>
internal static class ImgproxyCommand
{
    private static readonly TimeSpan HealthTimeout = TimeSpan.FromSeconds(3);

    // imgproxy accepts its options with one or two hyphens.
    private static readonly Option<FileInfo?> KeyFile = new("--keypath", "-keypath")
    {
        Description = "File with one hexadecimal signing key per line, in addition to IMGPROXY_KEY.",
    };

    private static readonly Option<FileInfo?> SaltFile = new("--saltpath", "-saltpath")
    {
        Description = "File with one hexadecimal salt per line, in addition to IMGPROXY_SALT.",
    };

    private static readonly Option<FileInfo?> PresetsFile = new("--presets", "-presets")
    {
        Description = "File with one preset per line. Takes precedence over IMGPROXY_PRESETS_PATH.",
    };

    public static Command Create()
    {
        var health = new Command("health", "Exits with 0 if the server at IMGPROXY_BIND or PORT responds, or with 1.");
        health.SetAction((_, cancellationToken) => RoleHost.GuardAsync(() => CheckHealthAsync(cancellationToken)));
        var version = new Command("version", "Prints the version of Millrace.");
        version.SetAction(_ =>
        {
            Console.Out.WriteLine(ImgproxyDefaults.Version);
            return ExitCode.Done;
        });
        var command = new Command(
            "imgproxy", "Serves image URLs as a replacement for imgproxy, with its variables and its defaults.")
        {
            KeyFile, SaltFile, PresetsFile, health, version,
        };
        command.SetAction((parsed, cancellationToken) =>
            RoleHost.GuardAsync(() => ImgproxyServer.RunAsync(ReadVariables(parsed), cancellationToken)));
        return command;
    }

    private static Variables ReadVariables(ParseResult parsed)
    {
        var variables = Append(Variables.Read(), "KEY", parsed.GetValue(KeyFile));
        variables = Append(variables, "SALT", parsed.GetValue(SaltFile));
        return parsed.GetValue(PresetsFile) is { } file ? variables.With("PRESETS_PATH", file.FullName) : variables;
    }

    private static Variables Append(Variables variables, string name, FileInfo? file) => file is null
        ? variables
        : variables.With(name, string.Join(',', VariableMaps.ReadEntries(file.FullName).Prepend(variables.Find(name))));

    private static async Task<int> CheckHealthAsync(CancellationToken cancellationToken)
    {
        var url = await ListenAddress.ResolveAsync(ImgproxyDefaults.GetListenUrl(Variables.Read()), cancellationToken);
        using var handler = new SocketsHttpHandler { UseProxy = false };
        if (url.StartsWith(ListenAddress.UnixPrefix, StringComparison.Ordinal))
        {
            var path = url[ListenAddress.UnixPrefix.Length..];
            handler.ConnectCallback = (_, token) => ConnectAsync(path, token);
            url = "http://localhost";
        }
        var server = new UriBuilder(url);
        if (server.Host is "0.0.0.0" or "[::]") server.Host = "127.0.0.1";
        return await HealthCommand.CheckAsync(handler, server.Uri, "/health", HealthTimeout, cancellationToken);
    }

    private static async ValueTask<Stream> ConnectAsync(string path, CancellationToken cancellationToken)
    {
        var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        try
        {
            await socket.ConnectAsync(new UnixDomainSocketEndPoint(path), cancellationToken);
            return new NetworkStream(socket, ownsSocket: true);
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }
}
