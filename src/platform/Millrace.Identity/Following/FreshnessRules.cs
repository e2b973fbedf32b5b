using Millrace.Core.Identity;

namespace Millrace.Identity.Following;

/// <summary>The age thresholds for replicated tenant data.</summary>
/// <param name="AlarmAge">The age at which an alert is raised. Must be greater than 0.</param>
/// <param name="AgeMax">The age at which all requests are rejected, or null for no limit.</param>
internal readonly record struct FreshnessRules(TimeSpan AlarmAge, TimeSpan? AgeMax)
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
