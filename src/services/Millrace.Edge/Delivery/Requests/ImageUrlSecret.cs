using System.Security.Cryptography;
using System.Text;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Options;

namespace Millrace.Edge.Delivery.Requests;

/// <summary>Enforces <see cref="ImageServingOptions.Secret"/>.</summary>
internal sealed class ImageUrlSecret(IOptions<ImageServingOptions> options)
{
    private readonly byte[]? _expected =
        options.Value.Secret.Length == 0 ? null : ComputeHash("Bearer " + options.Value.Secret);

    /// <summary>Returns an error if a secret is required and the request does not have it.</summary>
    public Problem? Check(HttpRequest request) =>
        _expected is null
        || CryptographicOperations.FixedTimeEquals(_expected, ComputeHash(request.Headers.Authorization.ToString()))
            ? null
            : Problem.Create(ImageUrlProblems.SecretInvalid);

    // Hashes have a fixed length, so the time of the comparison does not reveal the length of the secret.
    private static byte[] ComputeHash(string header) => SHA256.HashData(Encoding.UTF8.GetBytes(header));
}
