using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using Microsoft.Extensions.Time.Testing;
using Millrace.Management.Operators;
using Millrace.Management.Store;

namespace Millrace.Management.Tests.Operators;

public sealed class OidcSessionTokenTests : IAsyncLifetime
{
    private LocalIssuer _issuer = null!;
    private ManagementServer _server = null!;
    private string _token = "";

    public async ValueTask InitializeAsync()
    {
        _issuer = await LocalIssuer.StartAsync();
        _server = await ManagementServer.StartAsync(
            null, ("Management:Oidc:Issuer", _issuer.Address), ("Management:Oidc:Audience", LocalIssuer.Audience));
        _token = await _server.App.Services.ExchangeOidcTokenAsync(_issuer.Token("millrace-viewer"), Cancel);
    }

    public async ValueTask DisposeAsync()
    {
        await _server.DisposeAsync();
        await _issuer.DisposeAsync();
    }

    [Fact]
    public async Task Find_OnAnotherReplica_NeedsTheSameSettingsAndDatabaseAndAnUnexpiredToken()
    {
        var settings = _server.App.Services.GetRequiredService<IOptions<OidcOptions>>().Value;
        await using var other = await ManagementServer.StartAsync();

        Assert.Equal(new Operator("oidc:anna", OperatorRole.Viewer), await FindAsync(Options.Create(settings)));
        Assert.Null(await FindAsync(Options.Create(settings with { Viewers = new() { Users = ["another"] } })));
        Assert.Null(await FindAsync(other.App.Services.GetRequiredService<DatabaseConnector>()));
        Assert.Null(await FindAsync(new FakeTimeProvider(TimeProvider.System.GetUtcNow().AddMinutes(6))));
    }

    [Fact]
    public async Task Request_WithADamagedTokenOrOneWithoutARole_Returns401()
    {
        var withoutRole = await _server.App.Services.ExchangeOidcTokenAsync(_issuer.Token("none"), Cancel);

        Assert.Equal(200, (await _server.SendJsonAsync(HttpMethod.Get, "/admin/v1/plans", _token)).Status);
        foreach (var token in new[] { _token[..^4], _token + "!", "ms_", withoutRole })
            Assert.Equal(401, (await _server.SendJsonAsync(HttpMethod.Get, "/admin/v1/plans", token)).Status);
    }

    private ValueTask<Operator?> FindAsync(object replacedService) => ActivatorUtilities
        .CreateInstance<OidcSessionTokens>(_server.App.Services, replacedService).FindAsync(_token, Cancel);
}
