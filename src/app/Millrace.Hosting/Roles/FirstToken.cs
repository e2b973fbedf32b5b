using Millrace.Hosting.Secrets;
using Millrace.Management.Operators;

namespace Millrace.Hosting.Roles;

/// <summary>
/// Saves the initial owner token to a file until the token has been displayed, so that it is not lost if startup fails,
/// for example because the port is in use. Starts immediately after <see cref="OwnerBootstrapService"/>.
/// </summary>
internal sealed class FirstToken(OwnerBootstrapService maker, FirstSecret file) : IHostedService
{
    private const string FileName = "first-owner.token";

    /// <summary>Returns the token file, which is stored next to the key that encrypts the database's secrets.</summary>
    /// <param name="settings">The fully loaded configuration.</param>
    public static FirstSecret GetFile(IConfiguration settings) => new(Path.Combine(
        Path.GetDirectoryName(Path.GetFullPath(settings["Management:Store:SealFile"] ?? FileName))!, FileName));

    public Task StartAsync(CancellationToken cancellationToken)
    {
        if (maker.Token is not { } token) return Task.CompletedTask;
        try
        {
            file.Save(token);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            // The key file's directory might be read-only. In that case, the token is not saved, and the operator must
            // copy it from the startup output or reset it.
        }
        return Task.CompletedTask;
    }

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <summary>Returns the startup message about the token, or null if there is no token to show.</summary>
    public string? GetStartupMessage() => (file.Text ?? maker.Token, OutputLog.CapturesStdout()) switch
    {
        (null, _) => null,
        (var token, false) => $"the first owner's token, shown only once: {token}",
        _ when file.Text is not null =>
            $"the first owner's token is in '{file.Path}': save the token securely and delete the file",
        _ => "the first owner's token is not written to logs: run this command with --reset-token to print a new one",
    };
}
