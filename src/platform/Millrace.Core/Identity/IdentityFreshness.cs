namespace Millrace.Core.Identity;

/// <summary>Indicates how current the replicated tenant data is.</summary>
public enum IdentityFreshness
{
    /// <summary>No data has been loaded yet, so all requests are rejected.</summary>
    Unknown,

    /// <summary>The data is older than the configured maximum age, so all requests are rejected.</summary>
    TooOld,

    /// <summary>The data is old enough to raise an alert but is still used.</summary>
    Late,

    /// <summary>The management service responded recently.</summary>
    Fresh,
}
