using System.CommandLine;
using Millrace.Client;
using Millrace.Convert;
using Millrace.Hosting;
using static Millrace.StoredOriginals.OriginalsConnection;

namespace Millrace.StoredOriginals;

/// <summary>The <c>millrace originals export</c> command.</summary>
internal static class ExportCommand
{
    private static readonly Option<bool> Delete = new("--delete")
    {
        Description = "Afterward, permanently delete the directory's images, including PDF and SVG files, that have no "
            + "original. Skipped if a file has failed. Links, hidden files and other extensions are never deleted.",
    };

    public static Command Create() => Complete(
        new("export", "Downloads the new and changed originals of a folder into a directory tree.")
        {
            SyncRun.Local, SyncRun.Prefix, Delete, DeletionGuard.MaxDelete, DeletionGuard.Yes,
            TargetDirectory.FollowLinks, DryRun, ExactNames, Concurrency,
        },
        RunAsync);

    private static async Task<int> RunAsync(OriginalsConnection call)
    {
        var root = call.Parsed.GetRequiredValue(SyncRun.Local).FullName;
        var prefix = ToFolder(call.Parsed.GetValue(SyncRun.Prefix));
        var stored = await call.Names.ListAsync(prefix);
        if (stored.Count == 0) throw new UsageException($"The folder '/{prefix}' has no originals.");
        var target = new TargetDirectory(root, call.Parsed.GetValue(TargetDirectory.FollowLinks));
        var plan = await DirectoryContent.RunScanAsync(
            () => new ExportPlan(root, stored, call.Names, target), call.Cancel);
        List<string> extra = [];
        if (call.Parsed.GetValue(Delete) && Directory.Exists(root))
        {
            (extra, var total) = await DirectoryContent.RunScanAsync(plan.FindExtra, call.Cancel);
            await DeletionGuard.CheckAsync(call, extra.Count, total, $"images in '{root}'");
        }
        var result = await SyncRun.TransferAsync(
            call, plan.Items, item => item.Original.Path, "downloaded",
            (item, cancel) => DownloadAsync(call, item, target, cancel));
        target.PrintWarning();
        return result != ExitCode.Done
            ? result
            : await SyncRun.DeleteAsync(call, extra, (file, cancel) => Task.Run(() => File.Delete(file), cancel));
    }

    private static async Task<long?> DownloadAsync(
        OriginalsConnection call, ExportItem item, TargetDirectory target, CancellationToken cancel)
    {
        var (original, file) = (item.Original, item.File);
        if (item.IsDuplicate || await HasContentAsync(file, original, cancel)) return null;
        if (item.Error is { } error) throw new InvalidDataException(error);
        target.NoteWrite(file);
        if (call.PrintIfDryRun("download", original.Path)) return original.Bytes;
        var bytes = await call.Retrying.DownloadAsync(original.Path, cancel);
        if (SyncRun.Hash(bytes) != original.Sha256)
            throw new InvalidDataException("The original changed during the export. Run the export again.");
        await ImageFile.WriteAsync(file, bytes, cancel);
        return bytes.Length;
    }

    private static async Task<bool> HasContentAsync(string file, Original original, CancellationToken cancel)
    {
        if (FileIdentity.FromPath(file) is not { Kind: FileKind.Regular }) return false;
        await using var stream = File.OpenRead(file);
        return stream.Length == original.Bytes
            && SyncRun.Hash(await ImageFile.ReadAsync(file, Array.MaxLength, cancel)) == original.Sha256;
    }
}
