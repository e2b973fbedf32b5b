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

/// <summary>The age thresholds for replicated tenant data.</summary>
/// <param name="AlarmAge">The age at which an alert is raised. Must be greater than 0.</param>
/// <param name="AgeMax">The age at which all requests are rejected, or null for no limit.</param>
public readonly record struct FreshnessRules(TimeSpan AlarmAge, TimeSpan? AgeMax)
{
    /// <summary>Classifies the data by age.</summary>
    /// <param name="age">
    /// The time since the last contact with the management service, or null if there has been none.
    /// </param>
    public IdentityFreshness Classify(TimeSpan? age) => age switch
    {
        null => IdentityFreshness.Unknown,
        { } old when old >= AgeMax => IdentityFreshness.TooOld,
        { } old when old >= AlarmAge => IdentityFreshness.Late,
        _ => IdentityFreshness.Fresh,
    };
}
