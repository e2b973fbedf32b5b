using System.Security.Cryptography;
using Millrace.Core.Directories;
using Millrace.Primitives.Files;

namespace Millrace.Billing;

/// <summary>
/// A subdirectory of <see cref="BillingOptions.WorkFolder"/> that one command has locked for its temporary files. A
/// later command takes over the directory and its downloads, so there are only as many as have run concurrently.
/// </summary>
/// <remarks>
/// One lock for the whole work directory would make commands wait for the billing service.
/// </remarks>
internal sealed class RunDirectory : IDisposable
{
    private const string Prefix = "run-";
    private const string LockName = "lock";
    private const int NameDigits = 12;

    private readonly FileStream _lock;

    private RunDirectory(FileStream held, BillingOptions options)
    {
        _lock = held;
        Options = options;
    }

    /// <summary>The options, with this directory as their <see cref="BillingOptions.TemporaryFolder"/>.</summary>
    public BillingOptions Options { get; }

    /// <exception cref="IOException">The directory cannot be created.</exception>
    public static RunDirectory Acquire(BillingOptions options)
    {
        WriteAccess.Require("Billing:WorkFolder", options.WorkFolder!);
        var root = Path.GetFullPath(options.WorkFolder!);
        PrivateDirectory.Create(root);
        foreach (var existing in Directory.EnumerateDirectories(root, Prefix + "*"))
        {
            if (TryLock(existing) is { } free) return new(free, options with { RunFolder = existing });
        }
        var folder = Path.Combine(root, Prefix + RandomNumberGenerator.GetHexString(NameDigits, lowercase: true));
        return new(CreateLock(Directory.CreateDirectory(folder).FullName), options with { RunFolder = folder });
    }

    public void Dispose() => _lock.Dispose();

    // A missing lock file is never created here. A cleaner of temporary files may have deleted it while it was held.
    private static FileStream? TryLock(string folder)
    {
        try
        {
            return new FileStream(Path.Combine(folder, LockName), FileMode.Open, FileAccess.ReadWrite, FileShare.None);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    // Creating and locking a file are two steps, so the file gets its name only after it is locked.
    private static FileStream CreateLock(string folder)
    {
        var path = Path.Combine(folder, LockName);
        var held = new FileStream(path + ".new", FileMode.CreateNew, FileAccess.ReadWrite, FileShare.None);
        File.Move(held.Name, path, overwrite: true);
        return held;
    }
}
