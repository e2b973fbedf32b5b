namespace Millrace.Hosting;

/// <summary>
/// A command's arguments, settings or environment variables are invalid. The command prints the failures and exits with
/// <see cref="ExitCode.Unusable"/>. For damaged data, throw <see cref="InvalidDataException"/> instead.
/// </summary>
/// <param name="failures">One message per mistake, which says how to correct it.</param>
internal sealed class UsageException(IReadOnlyList<string> failures, Exception? cause = null)
    : Exception(string.Join(' ', failures), cause)
{
    public UsageException(string failure, Exception? cause = null)
        : this([failure], cause)
    {
    }

    public IReadOnlyList<string> Failures => failures;
}
