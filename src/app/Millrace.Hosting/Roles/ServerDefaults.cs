using Millrace.Hosting.Logging;
using Millrace.Web.Listening;

namespace Millrace.Hosting.Roles;

/// <summary>Replaces the defaults of .NET that do not suit a server on an untidy host.</summary>
internal static class ServerDefaults
{
    /// <param name="isOpen">Whether the server accepts requests without API keys.</param>
    public static void Apply(WebApplicationBuilder builder, bool isOpen)
    {
        ThreadReserve.Apply();
        DroppingErrorWriter.Install();
        builder.Services.AddHostedService(_ => new IdleMemoryRelease(TimeProvider.System));
        ListenerFactory.AddTo(builder.Services, isOpen);
        if (builder.Configuration[WebHostDefaults.PreferHostingUrlsKey] != "true") return;

        // Kestrel would still load the overridden endpoints, and fail on another application's HTTPS endpoint.
        var others = builder.Configuration.GetSection("Kestrel").AsEnumerable(makePathsRelative: true)
            .Where(setting => !setting.Key.StartsWith("Endpoints", StringComparison.OrdinalIgnoreCase));
        builder.WebHost.ConfigureKestrel(
            server => server.Configure(new ConfigurationBuilder().AddInMemoryCollection(others).Build()));
    }
}
