using System.CommandLine;
using System.Text.Json;
using System.Text.Json.Nodes;
using Millrace.Client;
using Millrace.Convert;
using Millrace.Hosting;
using Millrace.Roles;
using Millrace.TenantSettings;
using static Millrace.StoredOriginals.OriginalsConnection;

namespace Millrace.StoredOriginals;

/// <summary>The <c>millrace originals</c> command, which manages stored originals with a tenant's API key.</summary>
internal static class OriginalsCommand
{
    private const string PathDescription = "Path of the original. Image URLs and jobs refer to it as original:///PATH.";

    private static readonly Argument<string> StoredPath = new("path") { Description = PathDescription };

    private static readonly Argument<string?> DeletedPath =
        new("path") { Description = PathDescription, Arity = ArgumentArity.ZeroOrOne };

    private static readonly Argument<string?> NewPath = new("path")
    {
        Description = "Path under which to store the original. Default: the file's name.",
        Arity = ArgumentArity.ZeroOrOne,
    };

    private static readonly Argument<string> Input =
        new("file") { Description = "Image file, - for stdin, or a URL that the server may fetch for the tenant." };

    private static readonly Argument<string> Output = new("file") { Description = "File to write, or - for stdout." };

    private static readonly Option<string?> Prefix = new("--prefix")
    {
        Description = "List only originals whose path starts with this text.",
    };

    private static readonly Option<string?> Folder = new("--folder")
    {
        Description = "List the folders and originals directly in this folder. Use / for the root.",
    };

    private static readonly Option<string?> DeletedPrefix = new("--prefix")
    {
        Description = "Delete all originals whose path starts with this text. End a folder's name with a slash.",
    };

    private static readonly Option<int> Limit =
        RoleOptions.Integer("--limit", "Maximum number of items to list.", 1000, 1, int.MaxValue - 1);

    private static readonly Option<bool> Json = new("--json") { Description = "Print JSON instead of text." };

    public static Command Create() => new("originals", "Manages the source images that tenants store in Millrace.")
    {
        Complete(new("list", "Lists stored originals in path order.") { Prefix, Folder, Limit, Json }, ListAsync),
        Complete(
            new("upload", "Stores an image, or replaces an original.") { Input, NewPath, RemoveLocation, Json },
            UploadAsync),
        Complete(new("download", "Writes a stored original to a file.") { StoredPath, Output }, DownloadAsync),
        Complete(
            new("delete", "Deletes stored originals and their cached results.") { DeletedPath, DeletedPrefix, DryRun },
            DeleteAsync),
        CopyCommands.CreateCopy(),
        CopyCommands.CreateRename(),
        SyncCommands.CreateImport(),
        SyncCommands.CreateExport(),
        MigrateCommand.Create(),
        ListSetting.Directories.CreateCommand(
            "directories", "Manages the directories in the operator's storage from which tenants may load images."),
    };

    private static async Task<int> ListAsync(OriginalsConnection call)
    {
        var (limit, prefix) = (call.Parsed.GetValue(Limit), call.Parsed.GetValue(Prefix));
        var entries = call.Parsed.GetValue(Folder) switch
        {
            null => call.Originals.ListAsync(prefix ?? "", call.Cancel).Select(ToJson),
            _ when prefix is not null => throw new InvalidDataException("Specify either --prefix or --folder."),
            var folder => call.Originals.ListFolderAsync(ToFolder(folder), call.Cancel).Select(
                entry => entry.Original is { } original ? ToJson(original) : new JsonObject { ["path"] = entry.Path }),
        };
        var items = await entries.Take(limit + 1).ToListAsync(call.Cancel);
        JsonOutput.WriteList(
            [.. items.Take(limit)], ["path", "bytes", "contentType", "width", "height", "modifiedAt"],
            call.Parsed.GetValue(Json), isTruncated: items.Count > limit);
        return ExitCode.Done;
    }

    private static async Task<int> UploadAsync(OriginalsConnection call)
    {
        var (file, path) = (call.Parsed.GetRequiredValue(Input), call.Parsed.GetValue(NewPath));
        if (path != file && File.Exists(path))
        {
            Console.Error.WriteLine($"millrace: warning: '{path}' is a local file, but it is used as the path under "
                + $"which '{file}' is stored. To store several files, use 'millrace originals import'.");
        }
        var stored = ToJson(await (file.Contains("://", StringComparison.Ordinal) && !File.Exists(file)
            ? FetchAsync(call, file, path)
            : SendAsync(call, file, path)));
        if (call.Parsed.GetValue(Json)) JsonOutput.WriteJson(stored);
        else JsonOutput.WriteFields(stored);
        return ExitCode.Done;
    }

    private static Task<Original> FetchAsync(OriginalsConnection call, string text, string? path) =>
        Uri.TryCreate(text, UriKind.Absolute, out var url)
            ? call.Originals.UploadFromUrlAsync(
                Check(path ?? Uri.UnescapeDataString(url.Segments[^1])), url,
                new() { Overwrite = true, RemoveLocation = call.Parsed.GetValue(RemoveLocation) }, call.Cancel)
            : throw new InvalidDataException($"'{text}' is neither a file nor a valid URL.");

    private static async Task<Original> SendAsync(OriginalsConnection call, string file, string? path)
    {
        path ??= file == ConvertArguments.StandardStream
            ? throw new InvalidDataException("Specify the path of the original, because stdin has no file name.")
            : Path.GetFileName(file);

        // The server enforces its own size limit.
        using var image = new MemoryStream(await ImageFile.ReadAsync(file, Array.MaxLength, call.Cancel));
        var options = new UploadConditions { RemoveLocation = call.Parsed.GetValue(RemoveLocation) };
        return await call.Originals.UploadAsync(Check(path), image, options, call.Cancel);
    }

    private static async Task<int> DownloadAsync(OriginalsConnection call)
    {
        var bytes = await call.Originals.DownloadAsync(Check(call.Parsed.GetRequiredValue(StoredPath)), call.Cancel);
        await ImageFile.WriteAsync(call.Parsed.GetRequiredValue(Output), bytes, call.Cancel);
        return ExitCode.Done;
    }

    private static async Task<int> DeleteAsync(OriginalsConnection call)
    {
        var (path, prefix) = (call.Parsed.GetValue(DeletedPath), call.Parsed.GetValue(DeletedPrefix));
        if (path is null == string.IsNullOrEmpty(prefix))
            throw new InvalidDataException("Specify either a path or a --prefix that is not empty.");
        if (call.Parsed.GetValue(DryRun))
        {
            var found = call.Originals.ListAsync(path ?? prefix!, call.Cancel).Select(original => original.Path);
            await foreach (var each in found.TakeWhile(each => path is null || each == path))
                Console.Out.WriteLine($"delete {each}");
        }
        else if (path is null)
        {
            Console.Out.WriteLine($"Deleted {await call.Originals.DeletePrefixAsync(prefix!, call.Cancel)} originals.");
        }
        else
        {
            await call.Originals.DeleteAsync(Check(path), call.Cancel);
            Console.Out.WriteLine($"Deleted {path}.");
        }
        return ExitCode.Done;
    }

    private static JsonNode ToJson(Original original) =>
        JsonSerializer.SerializeToNode(original, JsonSerializerOptions.Web)!;
}
