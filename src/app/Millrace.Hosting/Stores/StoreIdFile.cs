using Millrace.Core.Identity;
using Millrace.Primitives.Files;

namespace Millrace.Hosting.Stores;

/// <summary>
/// Keeps the ID that a region's process expects, for a start at which nobody can tell it. Not thread-safe.
/// </summary>
/// <param name="folder">The directory, or null or empty if the process has none.</param>
/// <param name="kind">One of <see cref="StoreKinds"/>.</param>
internal sealed partial class StoreIdFile(string? folder, string kind, ILogger<StoreIdFile> log)
{
    private readonly string? _path = string.IsNullOrEmpty(folder) ? null : Path.Combine(folder, $"{kind}.id");
    private bool _isFailing;

    /// <summary>Returns the ID, or null if there is none.</summary>
    public string? Read()
    {
        try
        {
            return _path is not null && AtomicFile.Read(_path) is var id && IdentityNames.IsValid(id) ? id : null;
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            Report(exception);
            return null;
        }
    }

    /// <summary>Stores the ID. After a failure, the next call tries again.</summary>
    public void Write(string id)
    {
        if (_path is null || Read() == id) return;
        try
        {
            PrivateDirectory.Create(folder!);
            AtomicFile.Write(_path, id, AtomicFile.Readable);
            _isFailing = false;
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            Report(exception);
        }
    }

    private void Report(Exception exception)
    {
        if (!_isFailing) LogFailed(_path, exception.Message);
        _isFailing = true;
    }

    [LoggerMessage(1099, LogLevel.Warning,
        "Cannot access {Path}, so this process may not recognize a wrong object store at its start: {Reason}")]
    private partial void LogFailed(string? path, string reason);
}
