using System.Net;
using Amazon.S3;
using Amazon.S3.Model;

namespace Millrace.Storage.S3;

/// <summary>Checks for bucket settings that make data unreadable, or cause storage costs to grow over time.</summary>
internal static class S3BucketAdvisor
{
    // Millrace cannot recreate the objects whose keys start with these prefixes.
    private static readonly (string Prefix, string Contents)[] Irreplaceable =
        [("original", "originals"), ("usage/", "unbilled usage"), ("billing/", "billing records")];

    /// <summary>Describes each lifecycle rule that would delete or archive irreplaceable objects.</summary>
    public static async Task<IReadOnlyList<string>> FindDestructiveRulesAsync(
        IAmazonS3 client, S3ObjectStoreOptions options, CancellationToken cancellationToken)
    {
        var rules = await GetLifecycleRulesAsync(client, options, cancellationToken);
        return [.. rules.Where(AppliesToUntaggedObjects).SelectMany(rule => DescribeHarm(rule, options))];
    }

    /// <summary>Returns a warning for each problem, including the command that fixes it.</summary>
    public static async Task<IReadOnlyList<string>> GetWarningsAsync(
        IAmazonS3 client, S3ObjectStoreOptions options, CancellationToken cancellationToken)
    {
        // In a write-once archive, versioning is enabled deliberately and needs no warning.
        if (options.WriteOnce || !await IsVersioningEnabledAsync(client, options, cancellationToken)) return [];
        try
        {
            var rules = await GetLifecycleRulesAsync(client, options, cancellationToken);
            if (rules.Exists(ExpiresOldVersions)) return [];
        }
        catch (Exception exception) when (S3Failure.IsRequestFailure(exception))
        {
            // The check for destructive rules reports that the rules cannot be read.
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

    // Millrace does not tag objects, so a rule that requires a tag matches none of them.
    private static bool AppliesToUntaggedObjects(LifecycleRule rule)
    {
        var requiresTag = GetConditions(rule).Exists(one => one is LifecycleTagPredicate { Tag.Key: [_, ..] });
        return rule.Status == LifecycleRuleStatus.Enabled && !requiresTag;
    }

    private static IEnumerable<string> DescribeHarm(LifecycleRule rule, S3ObjectStoreOptions options)
    {
        var contents = string.Join(", ", GetMatchedContents(rule, options.Prefix));
        if (contents.Length == 0) yield break;
        var subject = $"The lifecycle rule '{rule.Id}' of the bucket '{options.Bucket}'";
        if (rule.Expiration is { Days: > 0 } or { Date: not null })
        {
            yield return $"{subject} deletes data that cannot be recreated: {contents}. Remove the rule's expiration, "
                + "or limit the rule to another prefix.";
        }
        var classes = rule.Transitions?.Select(transition => transition.StorageClass?.Value) ?? [];
        if (classes.FirstOrDefault(name => name is "GLACIER" or "DEEP_ARCHIVE") is { } archive)
        {
            yield return $"{subject} moves data to the storage class {archive}, in which it cannot be read: "
                + $"{contents}. Use GLACIER_IR instead, or limit the rule to another prefix.";
        }
    }

    private static IEnumerable<string> GetMatchedContents(LifecycleRule rule, string storePrefix)
    {
#pragma warning disable CS0618 // Stores return the deprecated form of a rule if it was created in that form.
        var prefix = GetConditions(rule).OfType<LifecyclePrefixPredicate>().FirstOrDefault()?.Prefix ?? rule.Prefix;
#pragma warning restore CS0618
        return Irreplaceable.Where(kind => Overlap(prefix ?? "", storePrefix + kind.Prefix))
            .Select(kind => kind.Contents);
    }

    private static bool Overlap(string one, string other) =>
        one.StartsWith(other, StringComparison.Ordinal) || other.StartsWith(one, StringComparison.Ordinal);

    private static List<LifecycleFilterPredicate> GetConditions(LifecycleRule rule) =>
        rule.Filter?.LifecycleFilterPredicate switch
        {
            LifecycleAndOperator all => all.Operands ?? [],
            { } single => [single],
            null => [],
        };

    private static async Task<bool> IsVersioningEnabledAsync(
        IAmazonS3 client, S3ObjectStoreOptions options, CancellationToken cancellationToken)
    {
        try
        {
            var request = new GetBucketVersioningRequest { BucketName = options.Bucket };
            var response = await client.GetBucketVersioningAsync(request, cancellationToken);
            return response.VersioningConfig?.Status == VersionStatus.Enabled;
        }
        catch (Exception exception) when (S3Failure.IsRequestFailure(exception))
        {
            // The store does not support this request, or the credentials do not permit it.
            return false;
        }
    }

    // A store that does not implement lifecycle rules has none.
    private static async Task<List<LifecycleRule>> GetLifecycleRulesAsync(
        IAmazonS3 client, S3ObjectStoreOptions options, CancellationToken cancellationToken)
    {
        try
        {
            var request = new GetLifecycleConfigurationRequest { BucketName = options.Bucket };
            var response = await client.GetLifecycleConfigurationAsync(request, cancellationToken);
            return response.Configuration?.Rules ?? [];
        }
        catch (AmazonS3Exception exception) when (
            exception is { ErrorCode: "NoSuchLifecycleConfiguration" } or { StatusCode: HttpStatusCode.NotImplemented })
        {
            return [];
        }
    }
}
