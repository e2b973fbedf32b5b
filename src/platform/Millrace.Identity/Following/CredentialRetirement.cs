using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Millrace.Primitives.Files;

namespace Millrace.Identity.Following;

/// <summary>
/// Remembers that the management service has retired this process's feed credential, so that its copy of the keys may
/// lack revocations. A file next to the snapshot file preserves this across restarts. Thread-safe.
/// </summary>
public sealed partial class CredentialRetirement
{
    /// <summary>Explains the state. The text is public, so it must not contain addresses.</summary>
    public const string Reason = "This edge accepts no API keys, because its feed credential was retired and it no "
        + "longer learns of revoked keys. The operator must restart it with the region's current credential.";

    private const string FileName = "identity.retired";

    private readonly string _folder;
    private readonly ILogger<CredentialRetirement> _log;
    private volatile bool _isRetired;

    public CredentialRetirement(IOptions<IdentityOptions> options, ILogger<CredentialRetirement> log)
    {
        (_folder, _log) = (options.Value.Folder, log);
        _isRetired = _folder.Length > 0 && File.Exists(FilePath);
    }

    /// <summary>Whether the credential was retired, and the process has not received all changes since.</summary>
    public bool IsRetired => _isRetired;

    private string FilePath => Path.Combine(_folder, FileName);

    /// <summary>Records a retirement. If the file cannot be written, the next call tries again.</summary>
    internal void Record()
    {
        var isNew = !_isRetired;
        _isRetired = true;
        if (_folder.Length == 0 || File.Exists(FilePath)) return;
        try
        {
            // The file is empty, so that it usually fits on a full disk.
            PrivateDirectory.Create(_folder);
            AtomicFile.Write(FilePath, [], Durability.Full);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            if (isNew) LogNotWritten(_folder, exception.Message);
        }
    }

    /// <summary>Records that the process has received all changes. The file remains until they are saved.</summary>
    internal void Clear() => _isRetired = false;

    /// <exception cref="IOException">The file cannot be deleted.</exception>
    internal void DeleteFile() => File.Delete(FilePath);

    [LoggerMessage(10013, LogLevel.Error,
        "Could not record in {Folder} that the feed credential was retired. After a restart, revoked keys would work "
        + "until the management service responds: {Reason}")]
    private partial void LogNotWritten(string folder, string reason);
}
