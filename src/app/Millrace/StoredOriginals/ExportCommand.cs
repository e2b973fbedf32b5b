using System.Collections.Concurrent;
using System.CommandLine;
using System.Security.Cryptography;
using Millrace.Connections;
using Millrace.Convert;
using Millrace.Hosting;
using Millrace.Primitives.Files;
using static Millrace.StoredOriginals.OriginalsConnection;

namespace Millrace.StoredOriginals;

/// <summary>
/// The <c>millrace originals export</c> command. It replaces or deletes a file only if the <see cref="ExportRecord"/>
/// has the file unchanged, or if the server has its bytes.
/// </summary>
internal sealed class ExportCommand(OriginalsConnection call, ExportRecord record, FileBatch batch)
{
    private static readonly Option<bool> Delete = new("--delete")
    {
        Description = "Afterward, permanently delete the directory's images, including PDF and SVG files, that have no "
            + "original. Skipped if a download has failed. Links, hidden files and other extensions are never deleted.",
    };

    private static readonly Option<bool> Force = new("--force")
    {
        Description = "Also replace and delete edited or added files that the server does not have.",
    };

    private readonly Lazy<Task<HashSet<string>>> _serverHashes = new(() => ListHashesAsync(call));
    private readonly ConcurrentBag<string> _kept = [];

    public static Command Create() => Complete(
        new("export", "Downloads the new and changed originals of a folder into a directory tree.")
        {
            SyncRun.Local, SyncRun.Prefix, Delete, DeletionGuard.MaxDelete, DeletionGuard.Yes, Force, DryRun,
            ExactNames, Concurrency,
        },
        StartAsync);

    private static async Task<int> StartAsync(OriginalsConnection call)
    {
        var target = new TargetDirectory(call.Parsed.GetRequiredValue(SyncRun.Local).FullName, followsLinks: true);
        var root = target.ResolveRoot();
        var prefix = ToFolder(call.Parsed.GetValue(SyncRun.Prefix));
        var stored = await call.Names.ListAsync(prefix);
        if (stored.Count == 0) throw new UsageException($"The folder '/{prefix}' has no originals.");
        var plan = await DirectoryContent.RunScanAsync(
            () => new ExportPlan(root, stored, call.Names, target), call.Cancel);
        var record = new ExportRecord(root, $"{call.Account}\n{prefix}");
        try
        {
            using var batch = new FileBatch();
            return await new ExportCommand(call, record, batch).RunAsync(root, plan);
        }
        finally
        {
            if (!call.IsDryRun) record.Save();
        }
    }

    private async Task<int> RunAsync(string root, ExportPlan plan)
    {
        List<string> extra = [];
        if (call.Parsed.GetValue(Delete) && Directory.Exists(root))
        {
            (extra, var total) = await DirectoryContent.RunScanAsync(plan.FindExtra, call.Cancel);
            extra = await extra.ToAsyncEnumerable().Where(MayRemoveAsync).ToListAsync(call.Cancel);
            await DeletionGuard.CheckAsync(call, extra.Count, total, $"images in '{root}'");
        }
        var report = SyncRun.CreateReport(call, plan.Items.Count, "downloaded");
        var result = await call.CreateRun(report, batch.FlushAsync).RunAsync(
            plan.Items.ToAsyncEnumerable(), item => item.Original.Path,
            async (item, cancel) =>
            {
                if (await NeedsDownloadAsync(item, cancel)) await DownloadAsync(item, report, cancel);
                else report.AddUnchanged();
            },
            call.Cancel);
        if (result == ExitCode.Done) result = await SyncRun.DeleteAsync(call, extra, DeleteAsync, batch.FlushAsync);
        if (_kept.IsEmpty) return result;
        foreach (var file in _kept.Order(StringComparer.Ordinal)) Console.Error.WriteLine($"Kept {file}");
        return ServerConnection.Reject(
            $"Kept {_kept.Count} edited or added files that the server does not have. Import or "
            + $"move them, or add {Force.Name} to replace or delete them permanently.");
    }

    private async Task<bool> NeedsDownloadAsync(ExportItem item, CancellationToken cancel)
    {
        var (hash, file) = (item.Original.Sha256, item.File);
        if (item.IsDuplicate) return false;
        if (item.Error is { } error) throw new InvalidDataException(error);
        if (file == record.FilePath) throw new InvalidDataException("The export needs this name. Rename the original.");
        if (await HashAsync(file, cancel) != hash) return await MayRemoveAsync(file, cancel);
        if (!call.IsDryRun && !record.Has(file, hash)) Adopt(file, hash);
        return false;
    }

    // Another program or a killed export has written the file, so it may exist only in memory.
    private void Adopt(string file, string hash)
    {
        using var handle = File.OpenHandle(file);
        DiskFlush.FlushFile(handle);
        batch.Directories.AddParentOf(file);
        record.Add(file, hash);
    }

    private async Task DownloadAsync(ExportItem item, Report report, CancellationToken cancel)
    {
        var (original, file) = (item.Original, item.File);
        if (call.PrintIfDryRun("download", original.Path))
        {
            report.AddSuccess(original.Bytes, 0);
            return;
        }
        var bytes = await call.Retrying.DownloadAsync(original.Path, cancel);
        if (SyncRun.Hash(bytes) != original.Sha256)
            throw new InvalidDataException("The original changed during the export. Run the export again.");

        // The file can have been edited during the download.
        if (await MayRemoveAsync(file, cancel)) await ImageFile.ReplaceAsync(batch, file, bytes, Finish, cancel);
        else report.AddUnchanged();

        void Finish(Exception? error)
        {
            if (error is not null)
            {
                report.AddFailure(original.Path, error.Message);
                return;
            }
            record.Add(file, original.Sha256);
            report.AddSuccess(original.Bytes, 0);
        }
    }

    // The file can have been edited during the downloads.
    private async Task DeleteAsync(string file, CancellationToken cancel)
    {
        if (!await MayRemoveAsync(file, cancel)) return;
        File.Delete(file);
        batch.Directories.AddParentOf(file);
    }

    /// <summary>Returns whether a file's content may go, and otherwise notes the file as kept.</summary>
    private async ValueTask<bool> MayRemoveAsync(string file, CancellationToken cancel)
    {
        if (call.Parsed.GetValue(Force)) return true;
        if (await HashAsync(file, cancel) is not { } hash) return true;
        if (record.Has(file, hash) || (await _serverHashes.Value).Contains(hash)) return true;
        _kept.Add(file);
        return false;
    }

    // The trash comes last, so that an original that is deleted meanwhile is found.
    private static async Task<HashSet<string>> ListHashesAsync(OriginalsConnection call)
    {
        var trashed = call.Retrying.Trash.ListAsync(null, call.Cancel).Select(entry => entry.Original);
        return await call.Retrying.ListAsync("", call.Cancel).Concat(trashed).Select(original => original.Sha256)
            .ToHashSetAsync(cancellationToken: call.Cancel);
    }

    /// <summary>Returns null if the path has no content.</summary>
    private static async Task<string?> HashAsync(string file, CancellationToken cancel)
    {
        if (FileIdentity.FromPath(file) is not { Kind: FileKind.Regular }) return null;
        await using var stream = File.OpenRead(file);
        return stream.Length == 0 ? null : System.Convert.ToHexStringLower(await SHA256.HashDataAsync(stream, cancel));
    }
}
