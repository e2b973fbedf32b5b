namespace Millrace.Storage;

/// <summary>Reports whether the object store is ready for use.</summary>
public sealed class StorageHealth
{
    private volatile string? _notReadyReason;

    /// <summary>A message for operators that explains why the store is not ready, or null if it is ready.</summary>
    public string? NotReadyReason
    {
        get => _notReadyReason;
        internal set => _notReadyReason = value;
    }
}
