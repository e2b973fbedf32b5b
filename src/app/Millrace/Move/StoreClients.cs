using Millrace.Configuration;
using Millrace.Edge.Delivery.Cache;
using Millrace.Hosting;
using Millrace.Hosting.Configuration;
using Millrace.Hosting.Roles;

namespace Millrace.Move;

/// <summary>The object stores and the ledger that a set of settings names. Each is opened on its first use.</summary>
internal sealed class StoreClients : IDisposable
{
    private static readonly string[] Sections = ["Storage:", "Ledger:", ImageCacheOptions.Section + ":"];

    private readonly ServiceProvider _services;

    /// <exception cref="UsageException">The settings are invalid.</exception>
    public StoreClients(IEnumerable<KeyValuePair<string, string?>> settings)
    {
        var builder = Settings.CreateBuilder();
        builder.Configuration.Sources.Clear();
        builder.Configuration.AddInMemoryCollection(settings.Where(setting => setting.Value is not null
            && Sections.Any(section => setting.Key.StartsWith(section, StringComparison.OrdinalIgnoreCase))));
        builder.Logging.ClearProviders();
        ObjectStores.Add(builder);
        SharedOriginals.Add(builder.Services, builder.Configuration);
        Ledgers.Add(builder);
        if (Settings.Validate(builder.Services) is { Count: > 0 } failures) throw new UsageException(failures);
        _services = builder.Services.BuildServiceProvider();
        Cache = builder.Configuration.GetSection(ImageCacheOptions.Section).Read<ImageCacheOptions>() ?? new();
    }

    public ImageCacheOptions Cache { get; }

    /// <summary>Returns a store or ledger, or null if the settings have none of that type.</summary>
    public T? Find<T>() => _services.GetService<T>();

    public void Dispose() => _services.Dispose();
}
