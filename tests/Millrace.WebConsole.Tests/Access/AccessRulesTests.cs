using Microsoft.AspNetCore.Components;
using Microsoft.AspNetCore.Components.Web;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting.Internal;
using Microsoft.Extensions.Logging.Abstractions;
using Millrace.Engines;
using Millrace.WebConsole.Access;
using Millrace.WebConsole.Api;
using Millrace.WebConsole.Layout;
using Millrace.WebConsole.Operators;
using MudBlazor.Services;

namespace Millrace.WebConsole.Tests.Access;

/// <summary>Tests the access rules in this process, without a Millrace server or a browser.</summary>
public sealed class AccessRulesTests
{
    private static readonly ConsoleEnvironment Offline = CreateEnvironment("http://127.0.0.1:1");

    [Theory]
    [InlineData("/_management/v1/account/keys", "same-origin", 200)]
    [InlineData("/_management/v1/account/keys", "same-site", 403)]
    [InlineData("/_api/v1/originals/a.png", "same-site", 403)]
    [InlineData("/_api/v1/originals/a.png", "cross-site", 403)]
    [InlineData("/keys", "cross-site", 200)]
    public async Task Get_FromAnotherOrigin_ReachesPagesButNoApi(string path, string site, int status)
    {
        await using var services = CreateServices(Offline);
        var context = new DefaultHttpContext { RequestServices = services, Request = { Method = "GET", Path = path } };
        context.Request.Headers["Sec-Fetch-Site"] = site;

        await new BrowserGuard(_ => Task.CompletedTask, Offline).InvokeAsync(context);

        Assert.Equal(status, context.Response.StatusCode);
    }

    [Fact]
    public async Task Connect_WhenTenantsUseAllConnections_AdmitsAnOperator()
    {
        var (closed, options) = (new TaskCompletionSource(), new ConsoleOptions { ConnectionsMax = 10 });
        var lifetime = new ApplicationLifetime(NullLogger<ApplicationLifetime>.Instance);
        var gate = new SessionGate(_ => closed.Task, Offline, options, lifetime);
        var tenants = Enumerable.Range(0, 11).Select(i => ConnectAsync(CreateTenant($"t-{i}"))).ToList();

        var admin = ConnectAsync(CreateOperator(OperatorRole.Viewer));
        closed.SetResult();

        Assert.Equal(Enumerable.Repeat(200, 10).Append(503), await Task.WhenAll(tenants));
        Assert.Equal(200, await admin);

        async Task<int> ConnectAsync(ConsoleUser user)
        {
            var context = new DefaultHttpContext { User = user.ToPrincipal() };
            (context.Request.PathBase, context.Request.Path) = (ConsoleHost.Path, SiteMap.CircuitPath);
            await gate.InvokeAsync(context);
            return context.Response.StatusCode;
        }
    }

    [Theory]
    [InlineData(401, true)]
    [InlineData(403, true)]
    [InlineData(503, false)]
    public async Task Recheck_EndsTheSessionOnlyIfManagementRejectsTheCredential(int status, bool ends)
    {
        await using var management = await StubServer.StartAsync(Results.Problem(statusCode: status).ExecuteAsync);
        await using var services = CreateServices(CreateEnvironment(management.Address));
        var (session, hasEnded) = (BeginSession(services, CreateOperator(OperatorRole.Owner)), false);
        session.Ended += () => hasEnded = true;

        await session.RecheckAsync(Cancel);

        Assert.Equal(ends, hasEnded);
    }

    [Theory]
    [InlineData("jobs", "originals:write", true)]
    [InlineData("originals:read", "originals:write", false)]
    [InlineData("originals:write", "jobs", false)]
    public async Task HasScope_IncludesOnlyTheScopesThatTheKeyImplies(string own, string required, bool expected)
    {
        await using var services = CreateServices(Offline);

        Assert.Equal(expected, BeginSession(services, CreateTenant("t-1", own)).HasScope(required));
    }

    /// <summary>An operator can suspend a tenant, and an owner can also delete it.</summary>
    [Theory]
    [InlineData(OperatorRole.Viewer, 0)]
    [InlineData(OperatorRole.Operator, 1)]
    [InlineData(OperatorRole.Owner, 2)]
    public async Task TenantSettings_OfferOnlyTheActionsOfTheRole(OperatorRole role, int buttons)
    {
        await using var management = await StubServer.StartAsync(
            Results.Text("""{"items":[]}""", "application/json").ExecuteAsync);
        await using var services = CreateServices(CreateEnvironment(management.Address));
        BeginSession(services, CreateOperator(role));
        await using var renderer = new HtmlRenderer(services, NullLoggerFactory.Instance);
        var parameters = ParameterView.FromDictionary(new Dictionary<string, object?>
        {
            [nameof(TenantSettings.Tenant)] = new TenantRecord("t-1", "Acme", "active", "free", default),
        });

        var html = await renderer.Dispatcher.InvokeAsync(
            async () => (await renderer.RenderComponentAsync<TenantSettings>(parameters)).ToHtmlString());

        Assert.Equal(buttons, html.AsSpan().Count("<button"));
    }

    private static ConsoleUser CreateTenant(string id, params string[] scopes) =>
        new("mr_key", DateTimeOffset.MaxValue, new(id, id, "key", ["account", .. scopes]), null, null)
        {
            Session = id,
        };

    private static ConsoleUser CreateOperator(OperatorRole role) =>
        new("token", DateTimeOffset.MaxValue, null, new("ann", role), null) { Session = "ann" };

    private static ConsoleEnvironment CreateEnvironment(string management) =>
        new() { Account = new(management), Admin = new(management), SecretPath = "" };

    private static ServiceProvider CreateServices(ConsoleEnvironment environment) => new ServiceCollection()
        .AddLogging().AddMudServices().AddSingleton<NavigationManager, FixedNavigation>()
        .AddSingleton(environment).AddSingleton(TimeProvider.System).AddSingleton<ApiTransport>()
        .AddSingleton<ApiGateway>().AddSingleton<EndedSessions>().AddSingleton<ConsoleSession>()
        .BuildServiceProvider();

    private static ConsoleSession BeginSession(IServiceProvider services, ConsoleUser user)
    {
        var session = services.GetRequiredService<ConsoleSession>();
        session.Begin(new Visitor(user, new ClientInfo(null, "http", "localhost", "")));
        return session;
    }

    private sealed class FixedNavigation : NavigationManager
    {
        public FixedNavigation() => Initialize("http://localhost/console/", "http://localhost/console/operator");
    }
}
