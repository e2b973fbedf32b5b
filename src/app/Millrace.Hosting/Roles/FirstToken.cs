using Millrace.Hosting.Secrets;
using Millrace.Management.Operators;

namespace Millrace.Hosting.Roles;

/// <summary>
/// Keeps the first owner's token from its making until somebody has it: a start that breaks off in between, as its port
/// is taken, loses none. Starts right behind <see cref="FirstOperator"/>.
/// </summary>
/// <param name="maker">Makes it.</param>
/// <param name="file">Keeps it.</param>
internal sealed class FirstToken(FirstOperator maker, FirstSecret file) : IHostedService
{
    private const string FileName = "first-owner.token";

    /// <summary>The file, beside the key that seals the database's secrets.</summary>
    /// <param name="settings">They are complete.</param>
    public static FirstSecret FileOf(IConfiguration settings) => new(Path.Combine(
        Path.GetDirectoryName(Path.GetFullPath(settings["Management:Store:SealFile"] ?? FileName))!, FileName));

    public Task StartAsync(CancellationToken cancellationToken)
    {
        if (maker.Token is not { } token) return Task.CompletedTask;
        try
        {
            file.Keep(token);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            // The seal's folder may be mounted read-only: then it is told now, or made again.
        }
        return Task.CompletedTask;
    }

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <summary>What to print of it; null when everybody who needs one has one.</summary>
    public string? Greeting() => (file.Text ?? maker.Token, OutputLog.TakesOutput()) switch
    {
        (null, _) => null,
        (var token, false) => $"the first owner's token, shown this once: {token}",
        _ when file.Text is not null =>
            $"the first owner's token is in '{file.Path}': keep it, and delete the file",
        _ => "the first owner's token is not printed into a log: the same command with --reset-token prints a new one",
    };
}
