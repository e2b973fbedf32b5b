namespace Millrace.Originals;

/// <summary>What a tenant stores, before or after a write.</summary>
/// <param name="ExcessBytes">The part of the trash that exceeds its <see cref="TrashAllowance"/>.</param>
internal readonly record struct StorageSize(long LiveBytes, long TrashBytes, long ExcessBytes)
{
    /// <summary>The size that the plan limits and bills.</summary>
    public long StoredBytes => LiveBytes + ExcessBytes;
}
