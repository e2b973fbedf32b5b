using Millrace.Hosting;
using Millrace.Hosting.Secrets;

namespace Millrace.Connections;

/// <summary>Reads credentials from files, so that they do not appear in process lists or shell histories.</summary>
internal static class SecretFile
{
    /// <summary>Returns the first line of a file, and warns if other users can read the file.</summary>
    /// <param name="kind">The name of the credential in the error message, such as <c>a token</c>.</param>
    /// <exception cref="UsageException">The first line is empty or is not printable ASCII.</exception>
    public static string Read(string path, string kind)
    {
        ReadableSecrets.Warn(path);
        var secret = File.ReadLines(path).FirstOrDefault("").Trim();
        if (secret.Length == 0)
            throw new UsageException($"The file '{path}' does not contain {kind} on its first line.");
        if (secret.AsSpan().ContainsAnyExceptInRange(' ', '~'))
        {
            throw new UsageException(
                $"The file '{path}' contains characters that {kind} cannot have. Save only {kind} in it, as UTF-8.");
        }
        return secret;
    }
}
