using System.ComponentModel.DataAnnotations;
using Microsoft.Extensions.Options;

namespace Millrace.Management.Callers;

/// <summary>Authentication settings for the management API. Configuration section: <c>Management:Callers</c>.</summary>
public sealed record CallerOptions
{
    public const string Section = "Management:Callers";

    /// <summary>
    /// Path of the file whose first line is the cluster secret (at least 16 characters), which grants access to the
    /// identity feed of every region. Workers must not have this secret. During secret rotation, a second secret on the
    /// next line is also accepted. Default: empty (only the feed credentials of regions are accepted).
    /// </summary>
    public string SecretFile { get; init; } = "";

    /// <summary>
    /// Path of a file whose first line is a token (at least 16 characters) that grants the owner role. Use it to supply
    /// the token yourself, for example from a Kubernetes secret. Default: empty (disabled).
    /// </summary>
    public string OwnerFile { get; init; } = "";

    /// <summary>
    /// Maximum rate of failed authentication attempts per minute from one IP address. Attempts above the limit receive
    /// 429 instead of 401. Range: 1 to 100,000. Default: 30.
    /// </summary>
    [Range(1.0, 100_000)]
    public double WrongPerMinute { get; init; } = 30;

    /// <summary>
    /// Burst size for failed authentication attempts from one IP address. Range: 1 to 100,000. Default: 20.
    /// </summary>
    [Range(1, 100_000)]
    public int WrongAtOnce { get; init; } = 20;
}

/// <summary>Validates the configured secret files at startup.</summary>
internal sealed class CallerSecretFiles : IValidateOptions<CallerOptions>
{
    private const int LengthMin = 16;

    public ValidateOptionsResult Validate(string? name, CallerOptions options)
    {
        foreach (var file in new[] { options.SecretFile, options.OwnerFile }.Where(file => file.Length > 0))
        {
            try
            {
                Read(file);
            }
            catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
            {
                return ValidateOptionsResult.Fail($"Management:Callers: {exception.Message}");
            }
        }
        return ValidateOptionsResult.Success;
    }

    /// <summary>Reads the secret from the first line of a file.</summary>
    /// <exception cref="IOException">The file cannot be read, or the secret is too short.</exception>
    public static string Read(string file)
    {
        var secret = File.ReadLines(file).FirstOrDefault("").Trim();
        return secret.Length >= LengthMin
            ? secret
            : throw new InvalidDataIOException(
                $"The first line of '{file}' must contain a secret of at least {LengthMin} characters.");
    }

    private sealed class InvalidDataIOException(string message) : IOException(message);
}
