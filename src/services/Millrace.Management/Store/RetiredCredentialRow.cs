namespace Millrace.Management.Store;

/// <summary>
/// A feed credential that its region's row no longer has. It is retained, because an edge treats a retired credential
/// differently from one that a restored database does not know.
/// </summary>
internal sealed class RetiredCredentialRow
{
    public required byte[] Hash { get; set; }
}
