using Millrace.Client;
using Millrace.WebConsole.Api;

namespace Millrace.WebConsole.Originals;

/// <summary>Follows the erasures of a browser tab, also while the user opens other pages.</summary>
internal sealed class ErasureTracker(ConsoleSession session, TimeProvider time) : IDisposable
{
    private readonly CancellationTokenSource _closing = new();
    private readonly List<TrackedErasure> _erasures = [];

    /// <summary>Raised when there is something new to show.</summary>
    public event Action? Changed;

    /// <summary>Raised when an erasure has been accepted or has ended, so that lists of files are outdated.</summary>
    public event Action? FilesChanged;

    /// <summary>The erasures that the user has not dismissed, newest first.</summary>
    public IReadOnlyList<TrackedErasure> Erasures => _erasures;

    /// <summary>The erasure that has had the focus. It does not take the focus again on another page.</summary>
    public TrackedErasure? Focused { get; set; }

    /// <summary>Starts an erasure, and returns when it is complete or a request has failed.</summary>
    public Task EraseAsync(string path)
    {
        _erasures.Insert(0, new(path));
        return FollowAsync(_erasures[0]);
    }

    /// <summary>Sends an erasure's requests, which continue after the last one that succeeded.</summary>
    public async Task FollowAsync(TrackedErasure erasure)
    {
        var closing = _closing.Token;
        var wasAccepted = erasure.Request.IsAccepted;
        erasure.Error = null;
        Changed?.Invoke();
        try
        {
            erasure.Result = await erasure.Request.RunAsync(new(session.Edge, time, closing), ShowProgress);
        }
        catch (ApiException error)
        {
            erasure.Error = error;
        }
        catch (OperationCanceledException) when (closing.IsCancellationRequested)
        {
            return;
        }
        Changed?.Invoke();
        FilesChanged?.Invoke();

        void ShowProgress()
        {
            Changed?.Invoke();
            if (!wasAccepted) FilesChanged?.Invoke();
            wasAccepted = true;
        }
    }

    public void Dismiss(TrackedErasure erasure) => _erasures.Remove(erasure);

    public void Dispose()
    {
        _closing.Cancel();
        _closing.Dispose();
    }
}

/// <summary>An erasure that the user has confirmed. It is in progress while it has no result and no error.</summary>
internal sealed class TrackedErasure(string path)
{
    public string Path { get; } = path;

    public ErasureRequest Request { get; } = new(path, dryRun: false);

    /// <summary>The counts of the final response.</summary>
    public Erasure? Result { get; set; }

    /// <summary>The failure of the last request.</summary>
    public ApiException? Error { get; set; }
}
