using System.CommandLine;
using System.Net;
using System.Text.Json;
using System.Text.Json.Nodes;
using Millrace.Client;
using Millrace.Convert;
using Millrace.Hosting;
using Millrace.TenantSettings;
using static Millrace.StoredOriginals.OriginalsConnection;

namespace Millrace.StoredOriginals;

/// <summary>The <c>millrace originals</c> command, which manages stored originals with a tenant's API key.</summary>
internal static class OriginalsCommand
{
    private static readonly Argument<string> StoredPath = new("path") { Description = PathDescription };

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

    public static Option<bool> AllowUndecodable { get; } = new("--allow-undecodable")
    {
        Description = "Replace an original even if the server cannot decode the new file, and thus cannot check it.",
    };

    public static Command Create() => new("originals", "Manages the source images that tenants store in Millrace.")
    {
        Complete(new("list", "Lists stored originals in path order.") { Prefix, Folder, Limit, Json }, ListAsync),
        Complete(
            new("upload", "Stores an image, or replaces an original.")
            {
                Input, NewPath, RemoveLocation, AllowUndecodable, ExactNames, Json,
            },
            UploadAsync),
        Complete(new("download", "Writes a stored original to a file.") { StoredPath, Output }, DownloadAsync),
        DeleteCommand.Create(),
        EraseCommand.Create(),
        CopyCommands.CreateCopy(),
        CopyCommands.CreateRename(),
        FocusCommand.Create(),
        PrepareCommand.Create(),
        ImportCommand.Create(),
        ExportCommand.Create(),
        TrashCommand.Create(),
        MigrateCommand.Create(),
        ListSetting.Directories.CreateCommand(
            "directories", "Manages the directories in the operator's storage from which tenants may load images."),
    };

    public static JsonNode ToJson(Original original) =>
        JsonSerializer.SerializeToNode(original, JsonSerializerOptions.Web)!;

    public static UploadConditions GetUploadConditions(OriginalsConnection call) => new()
    {
        RemoveLocation = call.Parsed.GetValue(RemoveLocation),
        AllowUndecodable = call.Parsed.GetValue(AllowUndecodable),
    };

    private static async Task<int> ListAsync(OriginalsConnection call)
    {
        var (limit, prefix) = (call.Parsed.GetValue(Limit), call.Parsed.GetValue(Prefix));
        var entries = call.Parsed.GetValue(Folder) switch
        {
            null => call.Originals.ListAsync(prefix ?? "", call.Cancel).Select(ToJson),
            _ when prefix is not null => throw new UsageException("Specify either --prefix or --folder."),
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

    private static async Task<Original> FetchAsync(OriginalsConnection call, string text, string? path)
    {
        if (!Uri.TryCreate(text, UriKind.Absolute, out var url))
            throw new UsageException($"'{text}' is neither a file nor a valid URL.");
        path = Check(path ?? Uri.UnescapeDataString(url.Segments[^1]));
        var options = new CopyOptions
        {
            Overwrite = true,
            RemoveLocation = call.Parsed.GetValue(RemoveLocation),
            AllowUndecodable = call.Parsed.GetValue(AllowUndecodable),
        };
        return await call.Originals.UploadFromUrlAsync(
            await call.Names.ResolveAsync(path) ?? path, url, options, call.Cancel);
    }

    private static async Task<Original> SendAsync(OriginalsConnection call, string file, string? path)
    {
        path ??= file == ConvertArguments.StandardStream
            ? throw new UsageException("Specify the path of the original, because stdin has no file name.")
            : Path.GetFileName(file);

        // The server enforces its own size limit.
        var bytes = await ImageFile.ReadAsync(file, Array.MaxLength, call.Cancel);
        if (await call.Names.ResolveAsync(Check(path)) is { } known) return await PutAsync(known, ifMatch: null);

        // The API key cannot list. A conditional upload finds an original that is stored in another form.
        var composed = call.Names.Normalize(path);
        foreach (var form in call.Names.GetForms(path).Where(form => form != composed))
        {
            try
            {
                return await PutAsync(form, ifMatch: "*");
            }
            catch (MillraceException exception) when (exception.StatusCode == HttpStatusCode.PreconditionFailed)
            {
                // No original has this form.
            }
        }
        return await PutAsync(composed, ifMatch: null);

        async Task<Original> PutAsync(string target, string? ifMatch)
        {
            using var image = new MemoryStream(bytes);
            return await call.Originals.UploadAsync(
                target, image, GetUploadConditions(call) with { IfMatch = ifMatch }, call.Cancel);
        }
    }

    private static async Task<int> DownloadAsync(OriginalsConnection call)
    {
        var path = Check(call.Parsed.GetRequiredValue(StoredPath));
        var bytes = await call.Originals.DownloadAsync(await call.Names.ResolveAsync(path) ?? path, call.Cancel);
        await ImageFile.WriteAsync(call.Parsed.GetRequiredValue(Output), bytes, call.Cancel);
        return ExitCode.Done;
    }
}
