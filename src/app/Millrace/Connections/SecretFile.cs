using Millrace.Hosting;
using Millrace.Hosting.Secrets;

namespace Millrace.Connections;

/// <summary>Reads credentials from files, so that they do not appear in process lists or shell histories.</summary>
internal static class SecretFile
{
    /// <summary>Returns the first line of a file, and warns if other users can read the file.</summary>
    /// <param name="kind">The name of the credential in the error message, such as <c>a token</c>.</param>
    /// <exception cref="UsageException">The first line is empty.</exception>
    public static string Read(string path, string kind)
    {
        ReadableSecrets.Warn(path);
        return File.ReadLines(path).FirstOrDefault("").Trim() is { Length: > 0 } secret
            ? secret
            : throw new UsageException($"The file '{path}' does not contain {kind} on its first line.");
    }
}
