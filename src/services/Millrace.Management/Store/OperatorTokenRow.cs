namespace Millrace.Management.Store;

/// <summary>The hash and metadata of an operator token. The token itself is not stored.</summary>
internal sealed class OperatorTokenRow
{
    public required byte[] Hash { get; set; }

    public required string Name { get; set; }

    /// <summary>The numeric value of the operator's role.</summary>
    public required int Role { get; set; }

    public required DateTimeOffset CreatedAt { get; set; }
}
