using System.Collections;
using System.ComponentModel.DataAnnotations;
using System.Globalization;
using System.Reflection;
using Millrace.Billing;
using Millrace.Billing.Archive;
using Millrace.Core.Webhooks;
using Millrace.Edge.Admission;
using Millrace.Edge.Api.Jobs;
using Millrace.Edge.Api.Usage;
using Millrace.Edge.Conversion;
using Millrace.Edge.Delivery;
using Millrace.Edge.Delivery.Cache;
using Millrace.Edge.Delivery.Sources;
using Millrace.Edge.Dispatch;
using Millrace.Edge.Http.Callers;
using Millrace.Edge.Http.Health;
using Millrace.Edge.Http.Telemetry;
using Millrace.Edge.Internal;
using Millrace.Hosting.Imgproxy;
using Millrace.Identity.Feed;
using Millrace.Identity.Following;
using Millrace.Imaging.Formats;
using Millrace.Imaging.Text;
using Millrace.Ledger.Dynamo;
using Millrace.Ledger.Sqlite;
using Millrace.Management.Callers;
using Millrace.Management.Operators;
using Millrace.Management.Store;
using Millrace.Metering;
using Millrace.Outbound;
using Millrace.Queue.Rabbit;
using Millrace.Queue.Sqlite;
using Millrace.Storage.Files;
using Millrace.Storage.Originals;
using Millrace.Storage.S3;
using Millrace.Webhooks;
using Millrace.Worker.Edges;
using Millrace.Worker.Jobs;
using Millrace.Worker.Leases;
using Millrace.Worker.Pool;

namespace Millrace.Hosting.Roles;

/// <summary>
/// Every setting of every role, as the options classes have them: one file may be given to all roles, so each knows the
/// others' settings too.
/// </summary>
internal static class KnownSettings
{
    /// <summary>Stands in a key for the place in a list.</summary>
    public const string Place = "#";

    private static readonly (string Section, Type Options)[] Sections =
    [
        ("Limits", typeof(ImageLimits)), ("Service", typeof(ServiceOptions)),
        ("Edge:Admission", typeof(AdmissionOptions)), ("Edge:Convert", typeof(ConvertOptions)),
        ("Edge:Dispatch", typeof(DispatchOptions)), ("Edge:Health", typeof(HealthOptions)),
        ("Edge:Internal", typeof(InternalOptions)), ("Edge:Jobs", typeof(JobsOptions)),
        ("Edge:Keys", typeof(KeyOptions)), ("Edge:Open", typeof(OpenOptions)),
        ("Edge:Serving", typeof(Edge.Http.Serving.ServingOptions)), ("Edge:Usage", typeof(UsageOptions)),
        ("Identity", typeof(IdentityOptions)), ("Identity:Feed", typeof(HttpFeedOptions)),
        ("Worker:Pool", typeof(KernelPoolOptions)), ("Worker:Leases", typeof(LeaseOptions)),
        ("Worker:Jobs", typeof(JobOptions)), ("Worker:Edges", typeof(EdgeLinkOptions)),
        ("Queue:Sqlite", typeof(SqliteQueueOptions)), ("Queue:Rabbit", typeof(RabbitQueueOptions)),
        ("Storage:Files", typeof(FileObjectStoreOptions)), ("Storage:S3", typeof(S3ObjectStoreOptions)),
        ("Ledger:Sqlite", typeof(SqliteLedgerOptions)), ("Ledger:Dynamo", typeof(DynamoLedgerOptions)),
        ("Metering", typeof(MeteringOptions)), ("Outbound", typeof(OutboundOptions)),
        ("Webhooks", typeof(WebhookSettings)), ("Webhooks:Sender", typeof(SenderOptions)),
        ("Telemetry", typeof(TelemetryOptions)), ("Pictures", typeof(PicturesOptions)),
        ("Pictures:Sources", typeof(SourceOptions)), ("Pictures:Sources:S3", typeof(BucketOriginalsOptions)),
        ("Pictures:Cache", typeof(PictureCacheOptions)), ("Pictures:Watermark", typeof(WatermarkOptions)),
        ("Management:Store", typeof(StoreOptions)), ("Management:Callers", typeof(CallerOptions)),
        ("Management:Oidc", typeof(OidcOptions)), ("Management:Serving", typeof(Management.Serving.ServingOptions)),
        ("Billing", typeof(BillingOptions)), ("Archive", typeof(ArchiveOptions)),
        ("Pictures:Url", typeof(UrlOptions)), ("Proxies", typeof(ProxyOptions)),
        ("Archive:Store:Files", typeof(FileObjectStoreOptions)), ("Archive:Store:S3", typeof(S3ObjectStoreOptions)),
    ];

    // Read by themselves, before it is known which options there are.
    private static readonly KnownSetting[] Single =
    [
        OneOf("Storage:Kind", "s3", "files"), OneOf("Archive:Store:Kind", "s3", "files"),
        OneOf("Ledger:Kind", "dynamo", "sqlite"), new("Metering:Enabled", typeof(bool), true, []),
        new("Billing:PlanFile", typeof(string), null, []),
    ];

    private static readonly Dictionary<string, KnownSetting> ByKey = Sections
        .SelectMany(section => Of(section.Section, section.Options)).Concat(Single)
        .ToDictionary(setting => setting.Key, StringComparer.OrdinalIgnoreCase);

    /// <summary>All of them, by name.</summary>
    public static IReadOnlyList<KnownSetting> All { get; } =
        [.. ByKey.Values.OrderBy(setting => setting.Key, StringComparer.Ordinal)];

    /// <summary>The setting that a key means; null when there is none.</summary>
    public static KnownSetting? Find(string key) => ByKey.GetValueOrDefault(Shape(key));

    /// <summary>Whether a key is one of ours, well written or not: its first part is.</summary>
    public static bool IsOurs(string key) => key.Contains(':', StringComparison.Ordinal) && IsBegun(key.Split(':')[0]);

    /// <summary>Whether settings stand below a key.</summary>
    public static bool IsBegun(string key)
    {
        var begin = Shape(key) + ":";
        return ByKey.Keys.Any(known => known.StartsWith(begin, StringComparison.OrdinalIgnoreCase));
    }

    /// <summary>Where a class of options stands; null when it is none of these.</summary>
    public static string? SectionOf(Type options) =>
        Sections.FirstOrDefault(section => section.Options == options).Section;

    /// <summary>The key that was probably meant; null when none is near.</summary>
    public static string? Nearest(string wrong) =>
        Corrected(wrong.Split(':')) ?? NearestName.Find(wrong, ByKey.Keys);

    // Part by part, so that a whole name is not outweighed by what stands before it.
    private static string? Corrected(IEnumerable<string> wrong)
    {
        var right = "";
        foreach (var part in wrong)
        {
            var next = Below(right);
            var known = next.Contains(Place) && IsPlace(part) ? part : NearestName.Find(part, next);
            if (known is null) return null;
            right = right.Length == 0 ? known : $"{right}:{known}";
        }
        return Find(right) is null ? null : right;
    }

    private static HashSet<string> Below(string key)
    {
        var begin = key.Length == 0 ? "" : Shape(key) + ":";
        return [.. ByKey.Keys.Where(known => known.StartsWith(begin, StringComparison.OrdinalIgnoreCase))
            .Select(known => known[begin.Length..].Split(':')[0])];
    }

    private static string Shape(string key) =>
        string.Join(':', key.Split(':').Select(part => IsPlace(part) ? Place : part));

    private static bool IsPlace(string part) =>
        int.TryParse(part, NumberStyles.None, CultureInfo.InvariantCulture, out _);

    private static KnownSetting OneOf(string key, string one, string other) => new(key, typeof(string), null,
    [
        new RegularExpressionAttribute($"(?i){one}|{other}") { ErrorMessage = $"{{0}} must be {one} or {other}" },
    ]);

    private static IEnumerable<KnownSetting> Of(string section, Type options)
    {
        var defaults = Activator.CreateInstance(options);

        // The archive's store is made by the archive, from the same classes as everybody's.
        var reader = section.StartsWith("Archive:", StringComparison.Ordinal) ? typeof(ArchiveOptions) : options;
        return options.GetProperties(BindingFlags.Public | BindingFlags.Instance)
            .Where(property => property.SetMethod is { IsPublic: true })
            .SelectMany(property => Of($"{section}:{property.Name}", property, property.GetValue(defaults)))
            .Select(setting => setting with { Reader = reader });
    }

    private static IEnumerable<KnownSetting> Of(string key, PropertyInfo property, object? value)
    {
        var type = Nullable.GetUnderlyingType(property.PropertyType) ?? property.PropertyType;
        if (type == typeof(string) || !type.IsAssignableTo(typeof(IEnumerable)))
            return [new(key, type, value, [.. property.GetCustomAttributes<ValidationAttribute>()])];
        var item = type.GetGenericArguments()[0];
        return item.Namespace!.StartsWith(nameof(Millrace), StringComparison.Ordinal)
            ? Of($"{key}:{Place}", item)
            : [new($"{key}:{Place}", item, null, [])];
    }
}

/// <summary>A setting that there is.</summary>
/// <param name="Key">Its name, with <see cref="KnownSettings.Place"/> for a place in a list.</param>
/// <param name="Type">What it is, never nullable.</param>
/// <param name="Default">What holds when nobody sets it; null: nothing, or none.</param>
/// <param name="Rules">What its value must be.</param>
internal sealed record KnownSetting(
    string Key, Type Type, object? Default, IReadOnlyList<ValidationAttribute> Rules)
{
    /// <summary>The class of options that a process has if it reads this; null: every process may.</summary>
    public Type? Reader { get; init; }
}
