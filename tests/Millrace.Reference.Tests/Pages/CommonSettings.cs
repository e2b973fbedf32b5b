namespace Millrace.Reference.Tests.Pages;

/// <summary>
/// The settings that operators commonly change, by task. They appear in settings.md, and all others appear in
/// advanced-settings.md.
/// </summary>
internal static class CommonSettings
{
    public static readonly IReadOnlyList<(string Title, string[] Keys)> Groups =
    [
        ("Image URLs",
        [
            "Pictures:Site", "Pictures:SigningPairs:0", "Pictures:SigningPairs:0:Key", "Pictures:SigningPairs:0:Salt",
            "Pictures:AllowUnsigned", "Pictures:Dialect", "Pictures:Url:BaseUrl", "Pictures:Url:Defaults",
            "Pictures:Url:Presets:0", "Pictures:Url:AutoFormats:0", "Pictures:Watermark:Path", "Pictures:Fallback",
            "Pictures:AllowOrigins:0",
        ]),
        ("Sources",
        [
            "Pictures:Sources:Folder", "Pictures:Sources:Allowed:0", "Pictures:Sources:Timeout",
            "Pictures:Sources:S3:Buckets:0", "Pictures:Sources:S3:Endpoint", "Pictures:Sources:Google:Buckets:0",
            "Pictures:Sources:Azure:Containers:0", "Pictures:Sources:Azure:ConnectionString",
        ]),
        ("Caching",
        [
            "Pictures:Ttl", "Pictures:Cache:Folder", "Pictures:Cache:BytesMax", "Pictures:Cache:MemoryBytesMax",
            "Pictures:Cache:SourceTtl", "Pictures:Cache:SharedKeep",
        ]),
        ("Limits and capacity",
        [
            "Limits:BytesMax", "Limits:PixelsMax", "Limits:OutputPixelsMax", "Limits:OutputSideMax",
            "Worker:Pool:Kernels", "Worker:Pool:ConversionTimeout", "Worker:Pool:TotalMemoryBytesMax",
            "Edge:Jobs:KeepDefault",
        ]),
        ("Network and monitoring",
        [
            "Proxies:Trusted:0", "Proxies:PathBase", "Edge:Serving:DrainDelay", "Outbound:AllowedNetworks:0",
            "Outbound:AllowHttp", "Outbound:Proxy", "Telemetry:MetricsUrls", "Telemetry:SuccessShare",
        ]),
        ("Management and the console",
        [
            "Management:Store:Postgres", "Management:Store:PasswordFile", "Management:Store:SealFile",
            "Management:Store:DeletionGrace", "Management:Oidc:Issuer", "Management:Oidc:Audience",
            "WebConsole:Enabled", "WebConsole:OidcClientId", "WebConsole:OidcClientSecretFile",
            "WebConsole:OidcScopes",
        ]),
        ("Queue and object store of a region",
        [
            "Queue:Rabbit:UserFile", "Queue:Rabbit:PasswordFile", "Queue:Rabbit:CaFile", "Storage:S3:Endpoint",
            "Storage:S3:Bucket", "Storage:S3:Region",
        ]),
        ("Usage and billing",
        [
            "Metering:Enabled", "Metering:Folder", "Metering:Region", "Ledger:Kind", "Ledger:Dynamo:Endpoint",
            "Ledger:Dynamo:Region", "Ledger:Dynamo:Table", "Billing:WorkFolder", "Billing:Seller",
        ]),
    ];

    public static IEnumerable<string> Keys => Groups.SelectMany(group => group.Keys);
}
