using System.Security.Cryptography;
using Amazon.Runtime;
using Millrace.Storage.S3;

namespace Millrace.Storage.Tests.S3;

/// <summary>
/// A running S3 store that replaces Swift in the contract tests if <c>TEST_S3_BUCKET</c> contains a bucket URL, such as
/// <c>http://127.0.0.1:9000/millrace</c>. The tests leave their objects under the prefix <c>tests/</c>.
/// </summary>
internal static class ExternalStore
{
    /// <summary>The keys in <c>AWS_ACCESS_KEY_ID</c> and <c>AWS_SECRET_ACCESS_KEY</c>.</summary>
    public static AWSCredentials Credentials => new EnvironmentVariablesAWSCredentials();

    /// <summary>Returns store options with a unique key prefix, or null if no store is configured.</summary>
    public static S3ObjectStoreOptions? CreateOptions()
    {
        if (Environment.GetEnvironmentVariable("TEST_S3_BUCKET") is not { Length: > 0 } text) return null;
        var bucket = new Uri(text);
        return new()
        {
            Endpoint = new Uri(bucket, "/"),
            Bucket = bucket.AbsolutePath.Trim('/'),
            Prefix = $"tests/{RandomNumberGenerator.GetHexString(16, lowercase: true)}/",
            PageObjects = 20,
        };
    }
}
