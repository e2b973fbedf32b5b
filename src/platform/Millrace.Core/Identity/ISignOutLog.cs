namespace Millrace.Core.Identity;

/// <summary>
/// The console sessions that have been signed out, shared by all replicas. Methods throw <see cref="IOException"/> if
/// the log is unavailable.
/// </summary>
public interface ISignOutLog
{
    /// <param name="actor">The user's name for the audit log.</param>
    Task AddAsync(string session, string actor, CancellationToken cancellationToken);

    Task<bool> ContainsAsync(string session, CancellationToken cancellationToken);
}
