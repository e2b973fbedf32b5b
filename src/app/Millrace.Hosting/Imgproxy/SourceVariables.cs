using Millrace.Outbound;
using static Millrace.Hosting.Imgproxy.VariableMaps;

namespace Millrace.Hosting.Imgproxy;

/// <summary>imgproxy's variables for fetching source images and for the fallback image.</summary>
internal static class SourceVariables
{
    private const string Sources = "Pictures:Sources:";

    // The indexes start at 100, so that entries in Millrace's own settings extend these lists and replace nothing.
    private const string Networks = "Outbound:AllowedNetworks:10#";
    private const string DeniedBuckets = Sources + "DeniedBuckets:10#";

    public static IReadOnlyList<ImgproxyVariable> All { get; } =
    [
        new("ALLOWED_SOURCES", List(Sources + "Allowed:#"),
            "Comma-separated prefixes of allowed source URLs. * matches any characters except a slash. Default: "
            + "all public addresses and the configured image directories and buckets."),
        new("ALLOW_LOOPBACK_SOURCE_ADDRESSES", Allow("127.0.0.0/8", "::1/128"),
            "Whether sources can have loopback addresses. Also applies to jobs and webhooks. Default: false."),
        new("ALLOW_LINK_LOCAL_SOURCE_ADDRESSES", Allow("169.254.0.0/16", "fe80::/10"),
            "Whether sources can have link-local addresses, at which cloud providers serve credentials. Also "
            + "applies to jobs and webhooks. Default: false."),
        new("ALLOW_PRIVATE_SOURCE_ADDRESSES", Allow([.. PrivateNetworks.All]),
            "Whether sources can have private addresses, including 100.64.0.0/10. Also applies to jobs and "
            + "webhooks. Default: false, except that the imgproxy command allows them for signed URLs, with "
            + "IMGPROXY_SECRET, and for the hosts that other variables and settings name."),
        new("IGNORE_SSL_VERIFICATION", Switch("Outbound:AllowInvalidCertificates"),
            "Whether invalid TLS certificates are accepted. Also applies to jobs and webhooks. Default: false."),
        new("DOWNLOAD_TIMEOUT", Seconds(Sources + "Timeout", 1, 600),
            "Timeout in seconds for downloading a source image. Capped at 600. Default: 15."),
        new("CLIENT_KEEP_ALIVE_TIMEOUT", Seconds("Outbound:ConnectionLifetime", 1, 3_600),
            "Time in seconds for which a connection to an origin is reused. 0 is treated as 1. Default: 120."),
        new("MAX_REDIRECTS", MapRedirects,
            "Maximum number of redirects to follow for a source image. Capped at 10. Default: 10."),
        new("USER_AGENT", MapUserAgent,
            "User-Agent header of requests for source images. %current_version is replaced with Millrace's "
            + "version."),
        new("LOCAL_FILESYSTEM_ROOT", Text(Sources + "Folder"), "Directory that local:/// source URLs refer to."),
        new("USE_S3", Enable("S3_ALLOWED_BUCKETS", Sources + "S3:Buckets:#"),
            "Whether s3://BUCKET/KEY source URLs are enabled. Default: false."),
        new("S3_ALLOWED_BUCKETS", None,
            "Comma-separated buckets that source URLs can use. Requires IMGPROXY_USE_S3. Default: all buckets that "
            + "the credentials can access."),
        new("S3_DENIED_BUCKETS", Deny("s3://"),
            "Comma-separated buckets that source URLs cannot use, even if they are allowed. Default: none."),
        new("S3_REGION", Text(Sources + "S3:Region"),
            "Region for which S3 requests are signed. Default: AWS_REGION or us-east-1."),
        new("S3_ENDPOINT", (value, _) => [(Sources + "S3:Endpoint", AddScheme(value, "http"))],
            "URL of an S3-compatible service. A value without a scheme uses http. Default: Amazon S3."),
        new("S3_ENDPOINT_USE_PATH_STYLE", Switch(Sources + "S3:PathStyle"),
            "Whether S3 requests put the bucket in the path instead of the host name. Default: true."),
        new("S3_ASSUME_ROLE_ARN", Text(Sources + "S3:RoleArn"),
            "IAM role to assume for reading from S3. Default: none."),
        new("S3_ASSUME_ROLE_EXTERNAL_ID", Text(Sources + "S3:RoleExternalId"),
            "External ID for assuming the role. Default: none."),
        new("S3_MULTI_REGION", None, "Accepted but has no effect. The region of each bucket is always detected."),
        new("USE_GCS", Enable("GCS_ALLOWED_BUCKETS", Sources + "Google:Buckets:#"),
            "Whether gs://BUCKET/KEY source URLs are enabled. Default: false."),
        new("GCS_ALLOWED_BUCKETS", None,
            "Comma-separated buckets that source URLs can use. Requires IMGPROXY_USE_GCS. Default: all buckets "
            + "that the credentials can access."),
        new("GCS_DENIED_BUCKETS", Deny("gs://"),
            "Comma-separated buckets that source URLs cannot use, even if they are allowed. Default: none."),
        new("GCS_KEY", Text(Sources + "Google:Key"),
            "Service account key in JSON. Default: Google's Application Default Credentials."),
        new("GCS_ENDPOINT", MapGoogleEndpoint,
            "URL of the Google Cloud Storage service. Default: https://storage.googleapis.com."),
        new("USE_ABS", MapAzure,
            "Whether abs://CONTAINER/KEY source URLs are enabled. Requires IMGPROXY_ABS_NAME. Default: false."),
        new("ABS_ALLOWED_BUCKETS", None,
            "Comma-separated containers that source URLs can use. Requires IMGPROXY_USE_ABS. Default: all "
            + "containers that the credentials can access."),
        new("ABS_DENIED_BUCKETS", Deny("abs://"),
            "Comma-separated containers that source URLs cannot use, even if they are allowed. Default: none."),
        new("ABS_NAME", None, "Name of the Azure storage account."),
        new("ABS_KEY", None, "Key of the Azure storage account. Default: the Azure SDK's default credentials."),
        new("ABS_ENDPOINT", None, "URL of the Azure storage account. Default: https://NAME.blob.core.windows.net."),
        new("FALLBACK_IMAGE_DATA", Text("Pictures:FallbackData"),
            "Image to serve when the requested image is unavailable, encoded in Base64."),
        new("FALLBACK_IMAGE_PATH", Text("Pictures:FallbackPath"),
            "Path of the fallback image file. Ignored if IMGPROXY_FALLBACK_IMAGE_DATA is set."),
        new("FALLBACK_IMAGE_URL", AllowedSource("Pictures:Fallback"),
            "Source URL of the fallback image. Ignored if its data or its path is set."),
        new("FALLBACK_IMAGE_HTTP_CODE", Text("Pictures:FallbackStatus"),
            "Status of responses with the fallback image, or 0 for the status of the error. Default: 200."),
        new("FALLBACK_IMAGE_TTL", Seconds("Pictures:FallbackTtl", 0, 3_650 * 86_400),
            "Time in seconds for which browsers and CDNs can cache the fallback image. Default: 0 (not cached)."),
    ];

    private static VariableMap Allow(params string[] networks) =>
        (value, _) => IsTrue(value) ? networks.Select(network => (Networks, network)) : [];

    private static VariableMap Deny(string scheme) =>
        (value, _) => Split(value).Select(bucket => (DeniedBuckets, scheme + bucket));

    // A store is enabled by its list of buckets.
    private static VariableMap Enable(string allowed, string key) =>
        (value, all) => IsTrue(value) ? Split(all.Find(allowed) ?? "*").Select(bucket => (key, bucket)) : [];

    private static IEnumerable<(string, string)> MapRedirects(string value, Variables all) =>
        [(Sources + "RedirectsMax", Format(ParseNumber(value, OutboundCall.RedirectsLimit)))];

    private static IEnumerable<(string, string)> MapUserAgent(string value, Variables all) =>
    [
        (Sources + "UserAgent", value.Replace("%current_version", ImgproxyDefaults.Version, StringComparison.Ordinal)),
    ];

    // imgproxy's value includes the path of the API, which Millrace adds itself.
    private static IEnumerable<(string, string)> MapGoogleEndpoint(string value, Variables all) =>
        [(Sources + "Google:Endpoint", AddScheme(value, "https").Split("/storage/v1")[0])];

    private static IEnumerable<(string, string)> MapAzure(string value, Variables all)
    {
        if (!IsTrue(value)) return [];
        var name = all.Find("ABS_NAME") ?? throw new FormatException("Set IMGPROXY_ABS_NAME to the storage account.");
        var endpoint = AddScheme(all.Find("ABS_ENDPOINT") ?? $"{name}.blob.core.windows.net", "https");
        var account = all.Find("ABS_KEY") is { } key
            ? (Sources + "Azure:ConnectionString", $"AccountName={name};AccountKey={key};BlobEndpoint={endpoint}")
            : (Sources + "Azure:Endpoint", endpoint);
        return [account, .. Enable("ABS_ALLOWED_BUCKETS", Sources + "Azure:Containers:#")(value, all)];
    }

    private static string AddScheme(string url, string scheme) =>
        url.Contains("://", StringComparison.Ordinal) ? url : $"{scheme}://{url}";
}
