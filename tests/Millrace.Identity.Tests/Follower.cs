using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Millrace.Core.Identity;
using Millrace.Core.Membership;
using Millrace.Identity.Following;
using Millrace.Testing;

namespace Millrace.Identity.Tests;

/// <summary>A host that follows an identity feed, with the same service registrations as an edge.</summary>
internal sealed class Follower : IAsyncDisposable
{
    private readonly IHost _host;

    private Follower(IHost host, MemoryFeed feed) => (_host, Feed) = (host, feed);

    public MemoryFeed Feed { get; }

    public IdentityCache Cache => _host.Services.GetRequiredService<IdentityCache>();

    public IRegionDirectory Regions => _host.Services.GetRequiredService<IRegionDirectory>();

    public IEnumerable<string> Errors => _host.Services.GetServices<ILoggerProvider>().OfType<LogLines>().Single().All
        .Where(line => line.Level >= LogLevel.Error).Select(line => line.Text);

    public ProcessAcceptance Acceptance => _host.Services.GetRequiredService<ProcessAcceptance>();

    public KeyLookup Lookup => _host.Services.GetRequiredService<KeyLookup>();

    /// <summary>Whether the host has been asked to stop.</summary>
    public bool IsStopping => _host.Services.GetRequiredService<IHostApplicationLifetime>()
        .ApplicationStopping.IsCancellationRequested;

    public static async Task<Follower> StartAsync(
        MemoryFeed feed, TimeProvider? time = null, params (string Key, string Value)[] settings)
    {
        var builder = Host.CreateEmptyApplicationBuilder(new HostApplicationBuilderSettings());
        (string, string)[] quick =
        [
            ("Identity:Wait", "00:00:01"), ("Identity:Pause", "00:00:00"), ("Identity:BackoffMax", "00:00:00.100"),
            ("Identity:DigestInterval", "00:00:00.100"), ("Identity:SaveInterval", "00:00:00.100"),
        ];
        builder.Configuration.AddInMemoryCollection(quick.Concat(settings)
            .GroupBy(setting => setting.Item1).ToDictionary(group => group.Key, group => (string?)group.Last().Item2));
        if (time is not null) builder.Services.AddSingleton(time);
        builder.Logging.ClearProviders().Services.AddSingleton<ILoggerProvider, LogLines>();
        builder.Services.AddSingleton<IIdentityFeed>(feed).AddIdentity(IdentityRole.Edge, seed: 1);
        builder.Services.AddSingleton<ProcessAcceptance>();
        var host = builder.Build();
        await host.StartAsync(TestContext.Current.CancellationToken);
        return new Follower(host, feed);
    }

    public KeyStatus GetStatus(int key) =>
        Cache.Table?.Find(Accounts.Hash(key), TimeProvider.System.GetUtcNow()).Standing ?? KeyStatus.Absent;

    public Task UntilAsync(int key, KeyStatus standing) =>
        Wait.UntilAsync(() => GetStatus(key) == standing, $"key {key} is {standing}");

    public async ValueTask DisposeAsync()
    {
        await _host.StopAsync(CancellationToken.None);
        _host.Dispose();
    }
}
