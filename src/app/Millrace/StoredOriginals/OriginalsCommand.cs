using System.CommandLine;
using System.Text.Json;
using System.Text.Json.Nodes;
using Millrace.Client;
using Millrace.Connections;
using Millrace.Convert;
using Millrace.Hosting;
using Millrace.Hosting.Roles;
using Millrace.Roles;
using Millrace.TenantSettings;

namespace Millrace.StoredOriginals;

/// <summary>The <c>millrace originals</c> command, which manages stored originals with a tenant's API key.</summary>
internal static class OriginalsCommand
{
    private static readonly TimeSpan ResponseTimeout = TimeSpan.FromMinutes(5);

    private static readonly Argument<string> StoredPath = new("path")
    {
        Description = "Path of the original. Image URLs and jobs refer to it as original:///PATH.",
    };

    private static readonly Argument<string?> NewPath = new("path")
    {
        Description = "Path under which to store the original. Default: the file's name.",
        Arity = ArgumentArity.ZeroOrOne,
    };

    private static readonly Argument<string> Input = new("file") { Description = "Image file, or - for stdin." };
    private static readonly Argument<string> Output = new("file") { Description = "File to write, or - for stdout." };

    private static readonly Option<string?> Prefix = new("--prefix")
    {
        Description = "List only originals whose path starts with this text.",
    };

    private static readonly Option<int> Limit =
        RoleOptions.Integer("--limit", "Maximum number of items to list.", 1000, 1, int.MaxValue - 1);

    private static readonly Option<bool> Json = new("--json") { Description = "Print JSON instead of text." };

    private static readonly Option<bool> RemoveLocation = new("--remove-location")
    {
        Description = "Remove the location from the stored file's metadata. The image is not re-encoded.",
    };

    private static readonly Option<Uri> Server =
        RoleOptions.Address("--server", "URL of the Millrace server.", "http://127.0.0.1:8080");

    private static readonly Option<FileInfo?> KeyFile = new("--key-file")
    {
        Description = "File whose first line contains an API key. Not needed with serve --open.",
    };

    private static readonly Option<string?> Tenant = new("--tenant")
    {
        Description = "Tenant that owns the originals. Applies only to servers that run with --open.",
    };

    private delegate Task OriginalsAction(OriginalsClient originals, ParseResult parsed, CancellationToken cancel);

    public static Command Create() => new("originals", "Manages the source images that tenants store in Millrace.")
    {
        Complete(new("list", "Lists stored originals in path order.") { Prefix, Limit, Json }, ListAsync),
        Complete(
            new("upload", "Stores an image, or replaces an original.") { Input, NewPath, RemoveLocation, Json },
            UploadAsync),
        Complete(new("download", "Writes a stored original to a file.") { StoredPath, Output }, DownloadAsync),
        Complete(new("delete", "Deletes a stored original and its cached results.") { StoredPath }, DeleteAsync),
        ListSetting.Directories.CreateCommand(
            "directories", "Manages the directories in the operator's storage from which tenants may load images."),
    };

    private static Command Complete(Command command, OriginalsAction action)
    {
        foreach (Option option in (Option[])[Server, KeyFile, Tenant]) command.Add(option);
        command.SetAction((parsed, cancel) => RoleHost.GuardAsync(() => RunAsync(action, parsed, cancel)));
        return command;
    }

    private static async Task<int> RunAsync(OriginalsAction action, ParseResult parsed, CancellationToken cancel)
    {
        var key = parsed.GetValue(KeyFile) is { } file ? SecretFile.Read(file.FullName, "an API key") : null;
        using var server = new ServerConnection(
            new() { BaseUrl = parsed.GetValue(Server), ApiKey = key }, ResponseTimeout, parsed.GetValue(Tenant));
        return await server.GuardAsync("the Millrace server", async () =>
        {
            try
            {
                await action(server.Client.Originals, parsed, cancel);
                return ExitCode.Done;
            }
            catch (MillraceException exception) when (exception.Code == "key-missing")
            {
                return ServerConnection.Reject("The server requires an API key. Specify it with --key-file.");
            }
        });
    }

    private static async Task ListAsync(OriginalsClient originals, ParseResult parsed, CancellationToken cancel)
    {
        var limit = parsed.GetValue(Limit);
        var items = await originals.ListAsync(parsed.GetValue(Prefix) ?? "", cancel)
            .Take(limit + 1).ToListAsync(cancel);
        JsonOutput.WriteList(
            [.. items.Take(limit).Select(ToJson)], ["path", "bytes", "contentType", "width", "height", "modifiedAt"],
            parsed.GetValue(Json), isTruncated: items.Count > limit);
    }

    private static async Task UploadAsync(OriginalsClient originals, ParseResult parsed, CancellationToken cancel)
    {
        var file = parsed.GetRequiredValue(Input);
        var path = parsed.GetValue(NewPath) ?? (file == ConvertArguments.StandardStream
            ? throw new InvalidDataException("Specify the path of the original, because stdin has no file name.")
            : Path.GetFileName(file));

        // The server enforces its own size limit.
        using var image = new MemoryStream(await ImageFile.ReadAsync(file, Array.MaxLength, cancel));
        var options = new UploadConditions { RemoveLocation = parsed.GetValue(RemoveLocation) };
        var stored = ToJson(await originals.UploadAsync(Check(path), image, options, cancel));
        if (parsed.GetValue(Json)) JsonOutput.WriteJson(stored);
        else JsonOutput.WriteFields(stored);
    }

    private static async Task DownloadAsync(OriginalsClient originals, ParseResult parsed, CancellationToken cancel)
    {
        var bytes = await originals.DownloadAsync(Check(parsed.GetRequiredValue(StoredPath)), cancel);
        await ImageFile.WriteAsync(parsed.GetRequiredValue(Output), bytes, cancel);
    }

    private static async Task DeleteAsync(OriginalsClient originals, ParseResult parsed, CancellationToken cancel)
    {
        var path = Check(parsed.GetRequiredValue(StoredPath));
        await originals.DeleteAsync(path, cancel);
        Console.Out.WriteLine($"Deleted {path}.");
    }

    // The client library treats these paths as programming errors.
    private static string Check(string path) => path.Split('/').Any(segment => segment is "" or "." or "..")
        ? throw new InvalidDataException(
            $"The path '{path}' has an empty, '.' or '..' segment. Specify a path such as shoes/red.jpg.")
        : path;

    private static JsonNode ToJson(Original original) =>
        JsonSerializer.SerializeToNode(original, JsonSerializerOptions.Web)!;
}
