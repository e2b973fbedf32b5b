using System.Security.Cryptography;
using Millrace.Core.Directories;
using Millrace.Hosting.Secrets;
using Millrace.Originals;
using Millrace.Primitives.Files;

namespace Millrace.Hosting.SingleServer;

/// <summary>The data directory of a single server. Only one process can lock it at a time.</summary>
internal sealed class DataDirectory : IDisposable
{
    /// <summary>The file that a server locks. It remains after the server has stopped.</summary>
    public const string LockName = "millrace.lock";

    private const string SecretName = "operator.secret";
    private const string AddressName = "operator.url";
    private const string PublicName = "server.url";
    private const string ManagementName = "management.url";
    private const string HistoryName = "history.id";
    private const string IgnoreName = ".gitignore";
    private const int SecretBytes = 32;
    private const int IdDigits = 32;

    // The minimum secret length that edges and the management service accept.
    private const int SecretLengthMin = 16;
    private readonly string _path;
    private readonly FileStream _lock;

    private DataDirectory(string path, FileStream held) => (_path, _lock) = (path, held);

    /// <summary>The path of the server's optional settings file.</summary>
    public string SettingsPath => GetSettingsPath(_path);

    /// <summary>
    /// The directory of the embedded queue and of the poison ledger, which records images that crashed a kernel.
    /// </summary>
    public string QueuePath => Path.Combine(_path, "queue");

    /// <summary>The directory of the embedded object store.</summary>
    public string ObjectsPath => Path.Combine(_path, "objects");

    /// <summary>The directory of the image cache. All of its contents can be regenerated.</summary>
    public string ImageCachePath => GetImageCachePath(_path);

    /// <summary>The directory of the embedded usage ledger.</summary>
    public string LedgerPath => GetLedgerPath(_path);

    /// <summary>The directory of the management database.</summary>
    public string ManagementPath => Path.Combine(_path, "management");

    /// <summary>The directory of usage records that have not been uploaded yet.</summary>
    public string UsagePath => Path.Combine(_path, "usage");

    /// <summary>The directory of the server's response counts.</summary>
    public string ResponseCountsPath => Path.Combine(_path, "answers");

    /// <summary>The path of the file that contains the operator secret.</summary>
    public string SecretPath => Path.Combine(_path, SecretName);

    /// <summary>The first tenant's API key, stored until it has been shown.</summary>
    public FirstSecret FirstKey => new(Path.Combine(_path, "first.key"));

    /// <summary>Creates the directory if necessary and locks it until the instance is disposed.</summary>
    /// <exception cref="IOException">
    /// The directory cannot be created or written, another process has locked it, or its restore is unfinished.
    /// </exception>
    public static DataDirectory Open(DirectoryInfo folder)
    {
        WriteAccess.Require("--data", folder.FullName);
        UnfinishedRestore.Reject(folder.FullName);
        MovedServer.Reject(folder.FullName);
        var opened = AcquireLock(folder);
        try
        {
            opened.KeepOthersOut();
            opened.RemoveUrls();
            opened.EnsureGitIgnore();
            opened.EnsureSecret();
            return opened;
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            opened.Dispose();
            throw CreateUnwritableException(folder, exception);
        }
    }

    /// <summary>
    /// Returns the internal URL and the operator secret file of the server that uses a data directory.
    /// </summary>
    /// <exception cref="IOException">No server is running with this directory.</exception>
    public static (Uri Address, string SecretPath) GetOperatorEndpoint(DirectoryInfo folder) =>
        (new Uri(ReadUrl(folder, AddressName)), Path.Combine(folder.FullName, SecretName));

    /// <summary>Returns the URL at which this machine reaches the public API of a data directory's server.</summary>
    /// <exception cref="IOException">No server is running with this directory, or it has no TCP port.</exception>
    public static Uri GetPublicEndpoint(DirectoryInfo folder) =>
        Uri.TryCreate(ReadUrl(folder, PublicName), UriKind.Absolute, out var url) && url.Host != "unix"
            ? url.Host is "0.0.0.0" or "[::]" ? new UriBuilder(url) { Host = "localhost" }.Uri : url
            : throw new IOException("--data: The server does not listen on a TCP port. Use --server instead.");

    /// <summary>Returns the path of the settings file in a data directory.</summary>
    public static string GetSettingsPath(string folder) => Path.Combine(folder, "millrace.json");

    /// <summary>Returns the path of the usage ledger in a data directory.</summary>
    public static string GetLedgerPath(string folder) => Path.Combine(folder, "ledger");

    /// <summary>Returns the default path of the image cache in a data directory.</summary>
    public static string GetImageCachePath(string folder) => Path.Combine(folder, "pictures");

    /// <summary>Returns whether a server is running with a data directory.</summary>
    public static bool IsServed(string folder) => IsCurrent(Path.Combine(folder, LockName));

    /// <summary>Returns whether a server with API keys enabled is running with a data directory.</summary>
    public static bool HasManagement(DirectoryInfo folder) =>
        File.Exists(Path.Combine(folder.FullName, ManagementName));

    /// <summary>Returns the management URL and the owner token file of the server that uses a data directory.</summary>
    /// <exception cref="IOException">No server with API keys enabled is running with this directory.</exception>
    public static (Uri Address, string TokenPath) GetManagementEndpoint(DirectoryInfo folder)
    {
        MovedServer.RejectCommand(folder.FullName);
        var address = Path.Combine(folder.FullName, ManagementName);
        return IsCurrent(address)
            ? (new Uri(File.ReadAllText(address).Trim()), Path.Combine(folder.FullName, SecretName))
            : throw new IOException(
                $"--data: No server with API keys enabled is running in '{folder.FullName}'. Start one with "
                + "'millrace serve --data', without --open.");
    }

    /// <summary>Writes the management URL to a file, where operator commands find it.</summary>
    public void WriteManagementUrl(string address) =>
        AtomicFile.Write(Path.Combine(_path, ManagementName), address, AtomicFile.Readable);

    /// <summary>Writes the internal listener's URL to a file, where operator commands find it.</summary>
    public void WriteOperatorUrl(string address) =>
        AtomicFile.Write(Path.Combine(_path, AddressName), address, AtomicFile.Readable);

    /// <summary>Writes the public listener's URL to a file, where the commands for originals find it.</summary>
    public void WritePublicUrl(string address) =>
        AtomicFile.Write(Path.Combine(_path, PublicName), address, AtomicFile.Readable);

    /// <summary>Returns the directory's ID, and creates it in a new or restored directory.</summary>
    public DataDirectoryId ReadId()
    {
        var path = Path.Combine(_path, HistoryName);
        if (AtomicFile.Read(path) is { } recorded) return new(recorded);
        var fresh = RandomNumberGenerator.GetHexString(IdDigits, lowercase: true);
        DataStoreCheck.WriteUnlessFull(path, fresh);
        return new(fresh);
    }

    /// <summary>Records the buckets that the server has started with.</summary>
    public void RecordBuckets(IConfiguration settings) => DataBuckets.Record(_path, settings);

    public void Dispose()
    {
        if (Directory.Exists(_path)) RemoveUrls();
        _lock.Dispose();
    }

    private void KeepOthersOut()
    {
        if (PrivateDirectory.Create(_path)) return;
        string[] parts = [QueuePath, ImageCachePath, LedgerPath, ManagementPath, UsagePath, ResponseCountsPath];
        foreach (var part in parts) PrivateDirectory.Create(part);
    }

    // Commands send the operator secret to these URLs, so they must not outlast their listeners.
    private void RemoveUrls()
    {
        File.Delete(Path.Combine(_path, AddressName));
        File.Delete(Path.Combine(_path, ManagementName));
        File.Delete(Path.Combine(_path, PublicName));
    }

    private static string ReadUrl(DirectoryInfo folder, string name)
    {
        MovedServer.RejectCommand(folder.FullName);
        var path = Path.Combine(folder.FullName, name);
        return IsCurrent(path)
            ? File.ReadAllText(path).Trim()
            : throw new IOException(
                $"--data: No server is running in '{folder.FullName}'. Start one with 'millrace serve --data'.");
    }

    // A server that is killed leaves its URL files, but releases its lock. Another program may now have its ports.
    private static bool IsCurrent(string urlPath)
    {
        if (!File.Exists(urlPath)) return false;
        try
        {
            File.OpenHandle(Path.Combine(Path.GetDirectoryName(urlPath)!, LockName)).Dispose();
            return false;
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            // The lock is held, or cannot be tested.
            return true;
        }
    }

    // Replaces a secret that is too short, such as the empty file that release 0.1 leaves after an interrupted first
    // startup. This is safe because no server can have run with such a secret.
    private void EnsureSecret()
    {
        if (AtomicFile.Read(SecretPath) is { Length: >= SecretLengthMin }) return;
        var secret = System.Convert.ToHexStringLower(RandomNumberGenerator.GetBytes(SecretBytes));
        AtomicFile.Write(SecretPath, secret, AtomicFile.OwnerOnly);
    }

    // A data directory is often inside a repository, where "git add ." would stage its secrets.
    private void EnsureGitIgnore()
    {
        var path = Path.Combine(_path, IgnoreName);
        if (!File.Exists(path)) AtomicFile.Write(path, "*", AtomicFile.Readable);
    }

    private static DataDirectory AcquireLock(DirectoryInfo folder)
    {
        var lockPath = Path.Combine(folder.FullName, LockName);
        try
        {
            ChangedDirectories.CreateAndFlush(folder.FullName);
            return new DataDirectory(
                folder.FullName, new FileStream(lockPath, FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.None));
        }
        catch (IOException exception) when (File.Exists(lockPath))
        {
            throw new IOException(
                $"--data: '{folder.FullName}' is in use by another millrace process. Stop it or use another directory.",
                exception);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            throw CreateUnwritableException(folder, exception);
        }
    }

    private static IOException CreateUnwritableException(DirectoryInfo folder, Exception exception)
    {
        var remedy = exception is UnauthorizedAccessException ? " " + WriteAccess.GetOwnerRemedy(folder.FullName) : "";
        return new($"--data: '{folder.FullName}' is not writable: {exception.Message}{remedy}", exception);
    }
}
