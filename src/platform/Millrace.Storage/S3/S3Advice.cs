using Amazon.S3;
using Amazon.S3.Model;

namespace Millrace.Storage.S3;

/// <summary>Asks for settings of the bucket that do no harm at once, and cost more from month to month.</summary>
internal static class S3Advice
{
    /// <summary>What should be another, with the command that repairs it.</summary>
    public static async Task<IReadOnlyList<string>> OfAsync(
        IAmazonS3 client, S3ObjectStoreOptions options, CancellationToken cancellationToken)
    {
        // In an archive versions are what is wanted.
        if (options.WriteOnce || !await KeepsVersionsAsync(client, options, cancellationToken)) return [];
        if (await RulesAsync(client, options, cancellationToken) is not { } rules || rules.Exists(EndsVersions))
            return [];
        return [$"The bucket '{options.Bucket}' keeps a version of everything that is deleted, and no rule ends them. "
            + "Add this one to its rules: aws s3api put-bucket-lifecycle-configuration --bucket "
            + $"{options.Bucket} --lifecycle-configuration '{Rule(options.Prefix)}'"];
    }

    private static string Rule(string prefix) =>
        $$$"""
        {"Rules": [{"ID": "millrace-versions", "Status": "Enabled", "Filter": {"Prefix": "{{{prefix}}}"},
         "NoncurrentVersionExpiration": {"NoncurrentDays": 1}, "Expiration": {"ExpiredObjectDeleteMarker": true}}]}
        """.ReplaceLineEndings("");

    private static bool EndsVersions(LifecycleRule rule) =>
        rule.Status == LifecycleRuleStatus.Enabled && rule.NoncurrentVersionExpiration is not null;

    private static async Task<bool> KeepsVersionsAsync(
        IAmazonS3 client, S3ObjectStoreOptions options, CancellationToken cancellationToken)
    {
        try
        {
            var request = new GetBucketVersioningRequest { BucketName = options.Bucket };
            var told = await client.GetBucketVersioningAsync(request, cancellationToken);
            return told.VersioningConfig?.Status == VersionStatus.Enabled;
        }
        catch (Exception exception) when (S3Failure.IsOne(exception))
        {
            // It does not know the question, or these credentials may not ask it.
            return false;
        }
    }

    // Null where it does not tell.
    private static async Task<List<LifecycleRule>?> RulesAsync(
        IAmazonS3 client, S3ObjectStoreOptions options, CancellationToken cancellationToken)
    {
        try
        {
            var request = new GetLifecycleConfigurationRequest { BucketName = options.Bucket };
            var told = await client.GetLifecycleConfigurationAsync(request, cancellationToken);
            return told.Configuration?.Rules ?? [];
        }
        catch (AmazonS3Exception exception) when (exception.ErrorCode == "NoSuchLifecycleConfiguration")
        {
            return [];
        }
        catch (Exception exception) when (S3Failure.IsOne(exception))
        {
            return null;
        }
    }
}
