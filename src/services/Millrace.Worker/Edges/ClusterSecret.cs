namespace Millrace.Worker.Edges;

/// <summary>The secret shared by edges and workers. <see cref="ToString"/> masks the value.</summary>
internal sealed class ClusterSecret
{
    private const int LengthMin = 16;

    private ClusterSecret(string authorization) => Authorization = authorization;

    /// <summary>The value of the Authorization header.</summary>
    public string Authorization { get; }

    /// <summary>Reads the secret from the first line of a file.</summary>
    /// <exception cref="InvalidDataException">
    /// The secret is too short, or contains spaces or characters other than printable ASCII.
    /// </exception>
    /// <exception cref="IOException">The file cannot be read.</exception>
    /// <exception cref="UnauthorizedAccessException">Access to the file is denied.</exception>
    public static ClusterSecret Read(string path)
    {
        var secret = File.ReadLines(path).FirstOrDefault("").Trim();
        var isUsable = secret.Length >= LengthMin && secret.All(character => character is > ' ' and < '\x7f');
        return isUsable
            ? new ClusterSecret("Bearer " + secret)
            : throw new InvalidDataException(
                $"The cluster secret in '{path}' must consist of at least {LengthMin} printable ASCII characters "
                + "without spaces. Generate a secret with: openssl rand -hex 32");
    }

    public override string ToString() => "***";
}
