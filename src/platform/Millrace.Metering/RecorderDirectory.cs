using System.Globalization;
using System.Text;
using Millrace.Core.Directories;
using Millrace.Metering.Journal;
using Millrace.Primitives.Files;

namespace Millrace.Metering;

/// <summary>The directory that contains one recorder's epochs. Locked by one process at a time.</summary>
internal sealed class RecorderDirectory : IDisposable
{
    private const string LockName = "lock";
    private const string LatestName = "latest-epoch";
    private readonly string _path;
    private readonly FileStream _lock;

    private RecorderDirectory(string path, FileStream held) => (_path, _lock) = (path, held);

    /// <summary>Creates the directory if necessary and locks it until the instance is disposed.</summary>
    /// <exception cref="IOException">The directory is not writable or is locked by another process.</exception>
    public static RecorderDirectory Open(string folder, string recorder)
    {
        var path = Path.GetFullPath(Path.Combine(folder, recorder));
        WriteAccess.Require("Metering:Folder", Directory.Exists(path) ? path : folder);
        var lockPath = Path.Combine(path, LockName);
        try
        {
            PrivateDirectory.Create(path);
            return new RecorderDirectory(
                path, new FileStream(lockPath, FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.None));
        }
        catch (IOException exception) when (File.Exists(lockPath))
        {
            throw new IOException(
                $"Metering:Folder: '{path}' is in use by another process. Give each process its own Metering:Recorder.",
                exception);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            throw new IOException($"Metering:Folder: '{path}' is not writable: {exception.Message}", exception);
        }
    }

    /// <summary>Lists the recorder's epochs, oldest first.</summary>
    public IReadOnlyList<EpochDirectory> ListEpochs() => EpochDirectory.ListAll(_path);

    /// <summary>
    /// Creates the directory of a new epoch. The epoch number is greater than all earlier ones, even if the clock was
    /// set back.
    /// </summary>
    public EpochDirectory CreateEpoch(string recorder, DateTimeOffset now)
    {
        var latest = ListEpochs().Select(epoch => epoch.Name.Epoch).Append(ReadLatest()).Max();
        var epoch = Math.Max(now.ToUnixTimeMilliseconds(), latest + 1);
        AtomicFile.Write(
            Path.Combine(_path, LatestName), Encoding.ASCII.GetBytes(epoch.ToString(CultureInfo.InvariantCulture)),
            Durability.Full);
        return EpochDirectory.Create(_path, new EpochName(recorder, epoch, now));
    }

    public void Dispose() => _lock.Dispose();

    private long ReadLatest()
    {
        var path = Path.Combine(_path, LatestName);
        if (!File.Exists(path)) return 0;
        return long.TryParse(File.ReadAllText(path), CultureInfo.InvariantCulture, out var latest)
            ? latest
            : throw new InvalidDataException(
                $"'{path}' does not contain a valid journal number. Verify that the system clock is correct, then "
                + "remove the file.");
    }
}
