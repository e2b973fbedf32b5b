using Millrace.Billing.Archive;
using Millrace.Core.Objects;
using Millrace.Hosting;
using Millrace.Hosting.Configuration;
using Millrace.Hosting.Roles;

namespace Millrace.Bills;

/// <summary>
/// Configures the cold store, which holds archived usage, from the <c>Archive:Store</c> section. The section has the
/// same structure as <c>Storage</c>.
/// </summary>
internal static class ColdStores
{
    private const string Section = "Archive:Store";

    /// <summary>Registers the cold store if one is configured.</summary>
    /// <exception cref="UsageException">The cold store's settings are invalid.</exception>
    /// <exception cref="UsageException">The section specifies neither a bucket nor a directory.</exception>
    public static void Add(WebApplicationBuilder builder)
    {
        var settings = builder.Configuration.GetSection(Section).AsEnumerable(makePathsRelative: true)
            .Where(setting => setting.Value is not null)
            .Select(setting => KeyValuePair.Create("Storage:" + setting.Key, setting.Value)).ToList();
        if (settings.Count == 0) return;

        // Validate before remapping the keys, so that errors show the original setting names and their origins.
        if (Settings.Validate(ConfiguredSetting.Read(builder.Configuration)) is { Count: > 0 } wrong)
            throw new UsageException(wrong);

        // Use a separate container, so that the cold store inherits none of the main store's settings.
        var inner = Settings.CreateBuilder();
        inner.Configuration.Sources.Clear();
        inner.Configuration.AddInMemoryCollection([new("Storage:S3:WriteOnce", "true")]);
        inner.Configuration.AddInMemoryCollection(settings);
        if (!ObjectStores.Add(inner)) throw new UsageException($"{Section}: Set S3:Bucket or Files:Folder.");
        if (Settings.Validate(inner.Services) is { Count: > 0 } failures)
        {
            throw new UsageException(
                [.. failures.Select(one => one.Replace("Storage:", Section + ":", StringComparison.Ordinal))]);
        }
        var provider = inner.Services.BuildServiceProvider();
        builder.Services.AddSingleton(_ => new ColdStore(provider.GetRequiredService<IObjectStore>()));
    }
}
