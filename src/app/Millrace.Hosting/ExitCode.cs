namespace Millrace.Hosting;

/// <summary>The exit codes of the <c>millrace</c> executable.</summary>
internal static class ExitCode
{
    /// <summary>The command succeeded.</summary>
    public const int Done = 0;

    /// <summary>The command failed in part or in full. Each failure was reported.</summary>
    public const int Failed = 1;

    /// <summary>
    /// The command did not start because of invalid arguments, invalid settings or an unsuitable environment.
    /// </summary>
    public const int Unusable = 2;
}
