using System.Net;
using Microsoft.Extensions.DependencyInjection;
using Millrace.Core.Identity;
using Millrace.Core.Purges;
using Millrace.Edge.Delivery.Cache;
using Millrace.Edge.Delivery.Purges;
using Millrace.Engines;
using Millrace.Testing;

namespace Millrace.Edge.Tests.Delivery;

public sealed class DeletedTenantPurgerTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("millrace-erasure-").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Purge_AfterTenantIsDeletedOrErased_RemovesOnlyItsFiles(bool isStillListed)
    {
        await using var origin = await StubServer.StartAsync(
            context => context.Response.Body.WriteAsync(FakeImages.Png()).AsTask());
        var extras = new TenantExtras
        {
            Sources = [new AllowedSource("http", "127.0.0.1", origin.Port)],
            Pictures = new ImageUrlSettings(true, null),
        };
        await using (var before = await StartAsync(
            Accounts.Tenant("anna") with { Extras = extras }, Accounts.Tenant("bob") with { Extras = extras }))
        {
            foreach (var tenant in new[] { "anna", "bob" })
            {
                using var response = await before.Server.GetAsync(
                    $"/t/{tenant}" + origin.WithPort("/unsafe/w:3/plain/http://127.0.0.1:{0}/a.png"));
                Assert.Equal(HttpStatusCode.OK, response.StatusCode);
            }
        }
        Assert.Equal(2, GetCachedTenants().Length);

        TenantEntry[] deleted = isStillListed ? [Accounts.Tenant("anna", TenantState.Deleted)] : [];
        await using var after = await StartAsync([Accounts.Tenant("bob", TenantState.Suspended), .. deleted]);
        await Wait.UntilAsync(() => after.Cache.TimeSinceSync is not null, "the identity table is current");
        await after.Server.App.Services.GetRequiredService<DeletedTenantPurger>().PurgeAsync();

        Assert.Equal([PurgeHashes.HashTenant("bob")], GetCachedTenants());
    }

    private ulong[] GetCachedTenants() =>
    [
        .. Directory.GetFiles(_folder, "*", SearchOption.AllDirectories)
            .Select(path => CacheFileInfo.Parse(Path.GetFileName(path), 0)!.Labels.Tenant),
    ];

    private Task<KeyServer> StartAsync(params TenantEntry[] tenants)
    {
        var feed = new MemoryFeed();
        feed.Put([Accounts.Plan, .. tenants]);
        return KeyServer.StartAsync(
            feed, [.. StubServer.Loopback, ("Pictures:Cache:Folder", _folder), ("Pictures:Cache:FreeBytesMin", "0")]);
    }
}
