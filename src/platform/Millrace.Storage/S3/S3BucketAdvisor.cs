using System.Net;
using Amazon.S3;
using Amazon.S3.Model;

namespace Millrace.Storage.S3;

/// <summary>Checks for bucket settings that make data unreadable, or keep deleted data readable.</summary>
internal static class S3BucketAdvisor
{
    // Millrace cannot recreate the objects whose keys start with these prefixes.
    private static readonly (string Prefix, string Contents)[] Irreplaceable =
        [("original", "originals"), ("usage/", "unbilled usage"), ("billing/", "billing records")];

    /// <summary>Reads the rules. A store that does not implement lifecycle rules has none.</summary>
    public static async Task<List<LifecycleRule>> GetLifecycleRulesAsync(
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

    /// <summary>Describes each lifecycle rule that would delete or archive irreplaceable objects.</summary>
    public static IReadOnlyList<string> FindDestructiveRules(List<LifecycleRule> rules, S3ObjectStoreOptions options) =>
        [.. rules.Where(AppliesToUntaggedObjects).SelectMany(rule => DescribeHarm(rule, options))];

    /// <summary>Describes a rule that deletes originals or their index. Returns null if there is none.</summary>
    public static string? DescribeExpiringOriginals(List<LifecycleRule> rules, S3ObjectStoreOptions options) =>
        rules.Where(AppliesToUntaggedObjects).Where(ExpiresObjects)
            .Where(rule => Overlap(GetPrefix(rule), options.Prefix + "originals/"))
            .SelectMany(rule => DescribeHarm(rule, options)).FirstOrDefault();

    /// <summary>Says which rule a versioned bucket lacks. Returns null if all old versions expire.</summary>
    public static string? DescribeRetainedVersions(List<LifecycleRule> rules, S3ObjectStoreOptions options)
    {
        if (rules.Exists(rule => ExpiresAllVersions(rule, options.Prefix))) return null;
        return $"The bucket '{options.Bucket}' has versioning enabled or suspended, so deleted and erased objects stay "
            + "readable. No lifecycle rule expires all old versions: a rule with another prefix, a tag, a size filter "
            + "or NewerNoncurrentVersions keeps some. Add this rule, together with any existing rules: aws s3api "
            + $"put-bucket-lifecycle-configuration --bucket {options.Bucket} --lifecycle-configuration "
            + $"'{FormatRule(options.Prefix)}'";
    }

    private static string FormatRule(string prefix) =>
        $$$"""
        {"Rules": [{"ID": "millrace-versions", "Status": "Enabled", "Filter": {"Prefix": "{{{prefix}}}"},
         "NoncurrentVersionExpiration": {"NoncurrentDays": 1}, "Expiration": {"ExpiredObjectDeleteMarker": true}}]}
        """.ReplaceLineEndings("");

    private static bool ExpiresAllVersions(LifecycleRule rule, string storePrefix)
    {
        if (rule.NoncurrentVersionExpiration is not { NoncurrentDays: > 0 } expiration) return false;
        if (expiration.NewerNoncurrentVersions > 0 || !AppliesToUntaggedObjects(rule)) return false;
        var filtersBySize = GetConditions(rule).Exists(
            one => one is LifecycleObjectSizeGreaterThanPredicate or LifecycleObjectSizeLessThanPredicate);
        return !filtersBySize && storePrefix.StartsWith(GetPrefix(rule), StringComparison.Ordinal);
    }

    private static bool ExpiresObjects(LifecycleRule rule) => rule.Expiration is { Days: > 0 } or { Date: not null };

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
        if (ExpiresObjects(rule))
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

    private static IEnumerable<string> GetMatchedContents(LifecycleRule rule, string storePrefix) =>
        Irreplaceable.Where(kind => Overlap(GetPrefix(rule), storePrefix + kind.Prefix)).Select(kind => kind.Contents);

#pragma warning disable CS0618 // Stores return the deprecated form of a rule if it was created in that form.
    private static string GetPrefix(LifecycleRule rule) =>
        GetConditions(rule).OfType<LifecyclePrefixPredicate>().FirstOrDefault()?.Prefix ?? rule.Prefix ?? "";
#pragma warning restore CS0618

    private static bool Overlap(string one, string other) =>
        one.StartsWith(other, StringComparison.Ordinal) || other.StartsWith(one, StringComparison.Ordinal);

    private static List<LifecycleFilterPredicate> GetConditions(LifecycleRule rule) =>
        rule.Filter?.LifecycleFilterPredicate switch
        {
            LifecycleAndOperator all => all.Operands ?? [],
            { } single => [single],
            null => [],
        };
}
