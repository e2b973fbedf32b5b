using Amazon.S3;
using Amazon.S3.Model;

namespace Millrace.Storage.S3;

/// <summary>Checks for bucket settings that cause storage costs to grow over time.</summary>
internal static class S3BucketAdvisor
{
    /// <summary>Returns a warning for each problem, including the command that fixes it.</summary>
    public static async Task<IReadOnlyList<string>> GetWarningsAsync(
        IAmazonS3 client, S3ObjectStoreOptions options, CancellationToken cancellationToken)
    {
        // In a write-once archive, versioning is enabled deliberately and needs no warning.
        if (options.WriteOnce || !await IsVersioningEnabledAsync(client, options, cancellationToken)) return [];
        if (await GetLifecycleRulesAsync(client, options, cancellationToken) is not { } rules
            || rules.Exists(ExpiresOldVersions))
        {
            return [];
        }
        return [$"The bucket '{options.Bucket}' has versioning enabled but no lifecycle rule that expires old "
            + "versions, so deleted objects are retained indefinitely. Add this rule, together with any existing "
            + "rules: aws s3api put-bucket-lifecycle-configuration --bucket "
            + $"{options.Bucket} --lifecycle-configuration '{FormatRule(options.Prefix)}'"];
    }

    private static string FormatRule(string prefix) =>
        $$$"""
        {"Rules": [{"ID": "millrace-versions", "Status": "Enabled", "Filter": {"Prefix": "{{{prefix}}}"},
         "NoncurrentVersionExpiration": {"NoncurrentDays": 1}, "Expiration": {"ExpiredObjectDeleteMarker": true}}]}
        """.ReplaceLineEndings("");

    private static bool ExpiresOldVersions(LifecycleRule rule) =>
        rule.Status == LifecycleRuleStatus.Enabled && rule.NoncurrentVersionExpiration is not null;

    private static async Task<bool> IsVersioningEnabledAsync(
        IAmazonS3 client, S3ObjectStoreOptions options, CancellationToken cancellationToken)
    {
        try
        {
            var request = new GetBucketVersioningRequest { BucketName = options.Bucket };
            var told = await client.GetBucketVersioningAsync(request, cancellationToken);
            return told.VersioningConfig?.Status == VersionStatus.Enabled;
        }
        catch (Exception exception) when (S3Failure.IsRequestFailure(exception))
        {
            // The store does not support this request, or the credentials do not permit it.
            return false;
        }
    }

    // Returns null if the rules cannot be read.
    private static async Task<List<LifecycleRule>?> GetLifecycleRulesAsync(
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
        catch (Exception exception) when (S3Failure.IsRequestFailure(exception))
        {
            return null;
        }
    }
}
