using System.CommandLine;
using System.Security.Cryptography;
using Millrace.Client;
using Millrace.Convert;
using Millrace.Hosting;
using Millrace.Imaging.Privacy;
using static Millrace.StoredOriginals.OriginalsConnection;

namespace Millrace.StoredOriginals;

/// <summary>
/// The <c>millrace originals import</c> and <c>export</c> commands. They compare hashes and keep no state, so running
/// one again resumes it.
/// </summary>
internal static class SyncCommands
{
    private static readonly Argument<DirectoryInfo> Local = new("directory") { Description = "Local directory." };

    private static readonly Option<string?> Prefix = new("--prefix")
    {
        Description = "Folder on the server that corresponds to the directory. Default: the root.",
    };

    private static readonly Option<bool> DeleteOriginals = new("--delete")
    {
        Description = "Afterward, delete the folder's originals that have no file. Skipped if a file has failed.",
    };

    private static readonly Option<bool> DeleteFiles = new("--delete")
    {
        Description = "Afterward, delete the directory's images that have no original. Skipped if a file has failed.",
    };

    public static Command CreateImport() => Complete(
        new("import", "Uploads the new and changed images of a directory tree.")
        {
            Local, Prefix, DeleteOriginals, DryRun, RemoveLocation, Concurrency,
        },
        ImportAsync);

    public static Command CreateExport() => Complete(
        new("export", "Downloads the new and changed originals of a folder into a directory tree.")
        {
            Local, Prefix, DeleteFiles, DryRun, Concurrency,
        },
        ExportAsync);

    private static async Task<int> ImportAsync(OriginalsConnection call)
    {
        var (root, prefix) = (call.Parsed.GetRequiredValue(Local).FullName, ToFolder(call.Parsed.GetValue(Prefix)));
        if (!Directory.Exists(root)) throw new InvalidDataException($"The directory '{root}' does not exist.");
        var content = DirectoryContent.Scan(root, root);
        content.PrintSkipped();

        // An unmounted disk looks like an empty directory, and --delete would then delete everything.
        if (content.Images.Count == 0) throw new InvalidDataException($"The directory '{root}' contains no images.");
        var stored = await call.Originals.ListAsync(prefix, call.Cancel)
            .ToDictionaryAsync(each => each.Path, each => each.Sha256, cancellationToken: call.Cancel);
        var result = await RunAsync(call, content.Images, file => file, "uploaded", async (file, cancel) =>
            await UploadAsync(call, file, ToPath(file), stored.GetValueOrDefault(ToPath(file)), cancel));
        if (result != ExitCode.Done) return result;
        if (!call.Parsed.GetValue(DeleteOriginals)) return content.Result;
        var extra = stored.Keys.Except(content.Images.Concat(content.Others).Select(ToPath));
        return Math.Max(content.Result, await DeleteAsync(call, [.. extra], call.Patient.DeleteAsync));

        string ToPath(string file) => prefix + Path.GetRelativePath(root, file);
    }

    private static async Task<long?> UploadAsync(
        OriginalsConnection call, string file, string path, string? storedHash, CancellationToken cancel)
    {
        // The server enforces its own size limit.
        var bytes = await ImageFile.ReadAsync(file, Array.MaxLength, cancel);
        var options = new UploadConditions { RemoveLocation = call.Parsed.GetValue(RemoveLocation) };
        if (options.RemoveLocation) LocationEraser.Erase(bytes);
        if (Hash(bytes) == storedHash) return null;
        if (IsDryRun(call, "upload", path)) return bytes.Length;
        using var image = new MemoryStream(bytes);
        var original = await call.Patient.UploadAsync(path, image, options, cancel);
        return original.Sha256 == Hash(bytes)
            ? bytes.Length
            : throw new InvalidDataException("The server stored other bytes than those sent. Import the file again.");
    }

    private static async Task<int> ExportAsync(OriginalsConnection call)
    {
        var (root, prefix) = (call.Parsed.GetRequiredValue(Local).FullName, ToFolder(call.Parsed.GetValue(Prefix)));
        var originals = await call.Originals.ListAsync(prefix, call.Cancel).ToListAsync(call.Cancel);
        if (originals.Count == 0) throw new InvalidDataException($"The folder '/{prefix}' has no originals.");
        var result = await RunAsync(
            call, originals, original => original.Path, "downloaded",
            (original, cancel) => DownloadAsync(call, original, ToFile(original), cancel));
        if (result != ExitCode.Done || !call.Parsed.GetValue(DeleteFiles) || !Directory.Exists(root)) return result;
        return await DeleteAsync(
            call, [.. DirectoryContent.Scan(root, root).Images.Except(originals.Select(ToFile))],
            (file, cancel) => Task.Run(() => File.Delete(file), cancel));

        // The check keeps a faulty server from naming a file outside the directory.
        string ToFile(Original original) => Path.Join(root, Check(original.Path[prefix.Length..]));
    }

    private static async Task<long?> DownloadAsync(
        OriginalsConnection call, Original original, string file, CancellationToken cancel)
    {
        if (new FileInfo(file) is { Exists: true } known && known.Length == original.Bytes
            && Hash(await File.ReadAllBytesAsync(file, cancel)) == original.Sha256)
        {
            return null;
        }
        if (IsDryRun(call, "download", original.Path)) return original.Bytes;
        var bytes = await call.Patient.DownloadAsync(original.Path, cancel);
        if (Hash(bytes) != original.Sha256)
            throw new InvalidDataException("The original changed during the export. Run the export again.");
        await ImageFile.WriteAsync(file, bytes, cancel);
        return bytes.Length;
    }

    private static async Task<int> DeleteAsync(
        OriginalsConnection call, IReadOnlyList<string> paths, Func<string, CancellationToken, Task> delete) =>
        paths.Count == 0 ? ExitCode.Done : await RunAsync(call, paths, path => path, "deleted", async (path, cancel) =>
        {
            if (!IsDryRun(call, "delete", path)) await delete(path, cancel);
            return 0;
        });

    // A step returns the number of bytes that it transferred, or null if the file is unchanged.
    private static Task<int> RunAsync<T>(
        OriginalsConnection call, IReadOnlyList<T> items, Func<T, string> getPath, string done,
        Func<T, CancellationToken, Task<long?>> step)
    {
        var isDryRun = call.Parsed.GetValue(DryRun);

        // A progress bar would overwrite the lines of a dry run.
        var report = new Report(TimeProvider.System, isDryRun ? 0 : items.Count, isDryRun ? "to be " + done : done)
        {
            IsTransfer = true,
        };
        return call.CreateRun(report).RunAsync(
            items.ToAsyncEnumerable(), getPath,
            async (item, cancel) =>
            {
                if (await step(item, cancel) is { } bytes) report.AddSuccess(bytes, 0);
                else report.AddUnchanged();
            },
            call.Cancel);
    }

    private static bool IsDryRun(OriginalsConnection call, string action, string path)
    {
        if (!call.Parsed.GetValue(DryRun)) return false;
        Console.Out.WriteLine($"{action} {path}");
        return true;
    }

    private static string Hash(byte[] bytes) => System.Convert.ToHexStringLower(SHA256.HashData(bytes));
}
