using System.CommandLine;
using System.Security.Cryptography;
using Millrace.Convert;
using Millrace.Hosting;

namespace Millrace.StoredOriginals;

/// <summary>
/// The steps that <c>import</c> and <c>export</c> share. Both compare hashes, so running one again resumes it.
/// </summary>
internal static class SyncRun
{
    public static Argument<DirectoryInfo> Local { get; } = new("directory") { Description = "Local directory." };

    public static Option<string?> Prefix { get; } = new("--prefix")
    {
        Description = "Folder on the server that corresponds to the directory. Default: the root.",
    };

    /// <param name="done">The verb that describes a transferred file.</param>
    /// <param name="skipped">The number of files that failed before the run.</param>
    public static Report CreateReport(OriginalsConnection call, int count, string done, int skipped = 0)
    {
        // A progress bar would overwrite the lines of a dry run.
        var (total, verb) = call.IsDryRun ? (0, "to be " + done) : (count, done);
        return new(TimeProvider.System, total, verb) { IsTransfer = true, Skipped = skipped };
    }

    /// <summary>Runs a step for each item, and prints the report.</summary>
    /// <param name="step">Returns the number of bytes that it transferred, or null if the file is unchanged.</param>
    /// <param name="skipped">The number of files that failed before the run.</param>
    /// <param name="flush">Makes local changes durable before the report is printed.</param>
    public static Task<int> TransferAsync<T>(
        OriginalsConnection call, IReadOnlyList<T> items, Func<T, string> getPath, string done,
        Func<T, CancellationToken, Task<long?>> step, int skipped = 0, Func<Task>? flush = null)
    {
        var report = CreateReport(call, items.Count, done, skipped);
        return call.CreateRun(report, flush).RunAsync(
            items.ToAsyncEnumerable(), getPath,
            async (item, cancel) =>
            {
                if (await step(item, cancel) is { } bytes) report.AddSuccess(bytes, 0);
                else report.AddUnchanged();
            },
            call.Cancel);
    }

    public static async Task<int> DeleteAsync(
        OriginalsConnection call, IReadOnlyList<string> paths, Func<string, CancellationToken, Task> delete,
        Func<Task>? flush = null)
    {
        if (paths.Count == 0) return ExitCode.Done;
        return await TransferAsync(call, paths, path => path, "deleted", StepAsync, flush: flush);

        async Task<long?> StepAsync(string path, CancellationToken cancel)
        {
            if (!call.PrintIfDryRun("delete", path)) await delete(path, cancel);
            return 0;
        }
    }

    public static string Hash(byte[] bytes) => System.Convert.ToHexStringLower(SHA256.HashData(bytes));
}
