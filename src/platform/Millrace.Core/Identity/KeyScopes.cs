namespace Millrace.Core.Identity;

/// <summary>The permissions of an API key. The numeric values are stored and are part of the protocol.</summary>
[Flags]
public enum KeyScopes
{
    None = 0,

    /// <summary>The <c>convert</c> scope allows synchronous image conversion.</summary>
    Convert = 1,

    /// <summary>The <c>jobs</c> scope allows access to durable jobs, uploads and webhook deliveries.</summary>
    Jobs = 2,

    /// <summary>The <c>usage</c> scope allows reading the tenant's usage.</summary>
    Usage = 4,

    /// <summary>
    /// The <c>account</c> scope allows managing the tenant's keys, webhook endpoints and settings under
    /// <c>/v1/account</c>.
    /// </summary>
    Account = 8,

    All = Convert | Jobs | Usage | Account,
}
