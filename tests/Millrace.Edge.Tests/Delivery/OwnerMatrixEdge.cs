using Microsoft.Extensions.DependencyInjection;
using Millrace.Core.Identity;
using Millrace.Core.Objects;
using Millrace.Core.Plans;
using Millrace.Engines;
using Millrace.Imaging.Conversions;
using Millrace.Imaging.Signing;
using Millrace.Testing;
using Millrace.Urls.Signing;

namespace Millrace.Edge.Tests.Delivery;

/// <summary>The ways in which an image URL selects its owner.</summary>
public enum UrlOwner
{
    OpenMode,
    ServerSigned,
    ServerUnsigned,
    TenantByPrefix,
    TenantByHost,
    OtherTenant,
    SuspendedTenant,
}

/// <summary>The places in which a URL can name a source.</summary>
public enum SourcePlace
{
    Image,
    Raw,
    Watermark,
    Fallback,
    Info,
}

/// <summary>
/// An edge with three accounts: the server itself and the tenants Anna and Bob. Each account may read its own origin,
/// its own directory and a common directory. A suspended tenant has the same sources as Anna.
/// </summary>
internal sealed class OwnerMatrixEdge : IAsyncDisposable
{
    public const string Server = "server";
    public const string Anna = "anna";
    public const string Bob = "bob";
    public const string Common = "common";
    public const string Suspended = "suspended";

    private const string AnnasHost = "img.anna.example";

    private readonly string _folder = Directory.CreateTempSubdirectory("millrace-owners-").FullName;
    private readonly Dictionary<string, ScriptedOrigin> _origins = [];
    private readonly MemorySourceStore _originals = new();
    private IAsyncDisposable _server = null!;
    private Func<string, (string, string)[], Task<HttpResponseMessage>> _get = null!;

    public static IReadOnlyList<string> AccountNames { get; } = [Server, Anna, Bob];

    /// <summary>The number of requests that the origins have received.</summary>
    public int OriginRequests => _origins.Values.Sum(origin => origin.Requests.Count);

    /// <summary>Starts an edge on which the given owner can send requests.</summary>
    /// <param name="owner">Selects open mode and <c>AllowUnsigned</c>.</param>
    /// <param name="limits">The limits of Anna's plan, or null for no limits.</param>
    /// <param name="settings">Additional settings.</param>
    public static async Task<OwnerMatrixEdge> StartAsync(
        UrlOwner owner, TenantLimits? limits = null, params (string Key, string Value)[] settings)
    {
        var edge = new OwnerMatrixEdge();
        foreach (var account in AccountNames)
        {
            edge._origins[account] = await ScriptedOrigin.StartAsync(
                TimeProvider.System);
        }
        edge.PutFile(Common, "base.png", FakeImages.Png());
        await edge.StartServerAsync(owner, limits, [.. edge.CreateSettings(owner), .. settings]);
        return edge;
    }

    /// <summary>Returns the account whose sources an owner may read.</summary>
    public static string GetAccount(UrlOwner owner) => owner switch
    {
        UrlOwner.TenantByPrefix or UrlOwner.TenantByHost => Anna,
        UrlOwner.OtherTenant => Bob,
        UrlOwner.SuspendedTenant => Suspended,
        _ => Server,
    };

    public static string Sign(string account, string path) => UrlSignature.Sign(path, GetPair(account));

    /// <summary>Returns the part of a URL after the signature, with the source in the given place.</summary>
    public static string GetPath(SourcePlace place, string source) => place switch
    {
        SourcePlace.Image => $"/w:20/plain/{source}",
        SourcePlace.Raw => $"/raw:1/plain/{source}",
        SourcePlace.Watermark => $"/wm:1/wmu:{CachingEdge.Base64(source)}/plain/local:///{Common}/base.png",
        SourcePlace.Fallback => $"/w:20/fiu:{CachingEdge.Base64(source)}/plain/local:///{Common}/missing.png",
        _ => $"/size:1/plain/{source}",
    };

    /// <summary>Stores a file in a directory, and returns its source URL.</summary>
    public string PutFile(string directory, string name, byte[] bytes)
    {
        _originals[$"/{directory}/{name}"] = bytes;
        return $"local:///{directory}/{name}";
    }

    /// <summary>Stores a file on an account's origin, and returns its source URL.</summary>
    public string PutOnOrigin(string account, string name, byte[] bytes) =>
        _origins[account].Put(name, new OriginFile(bytes, OriginFile.OneHour));

    /// <summary>Requests a source with the given signature, or by default with the owner's valid signature.</summary>
    public Task<ImageReply> GetAsync(UrlOwner owner, SourcePlace place, string source, string? signature = null)
    {
        var (account, path) = (GetAccount(owner), GetPath(place, source));
        signature ??= owner is UrlOwner.OpenMode or UrlOwner.ServerUnsigned ? "unsafe" : Sign(account, path);
        var isByHost = owner == UrlOwner.TenantByHost;
        var prefix = (account == Server || isByHost ? "" : $"/t/{account}")
            + (place == SourcePlace.Info ? "/info" : "");
        return GetAsync($"{prefix}/{signature}{path}", isByHost ? [("Host", AnnasHost)] : []);
    }

    public Task<ImageReply> GetAsync(string path, params (string Name, string Value)[] headers) =>
        ImageReply.ReadAsync(_get(path, headers));

    public async ValueTask DisposeAsync()
    {
        await _server.DisposeAsync();
        foreach (var origin in _origins.Values) await origin.DisposeAsync();
        Directory.Delete(_folder, recursive: true);
    }

    private static UrlSigningPair GetPair(string account) =>
        new(account, System.Convert.ToHexString(System.Text.Encoding.UTF8.GetBytes(account.PadRight(16))), "0123");

    private async Task StartServerAsync(UrlOwner owner, TenantLimits? limits, (string, string)[] settings)
    {
        if (owner == UrlOwner.OpenMode)
        {
            var open = await EdgeServer.StartAsync(AddServices, settings: settings);
            (_server, _get) = (open, (path, _) => open.Client.GetAsync(path, TestContext.Current.CancellationToken));
            return;
        }
        var keys = await KeyServer.StartAsync(CreateFeed(limits), AddServices, settings);
        (_server, _get) = (keys, keys.Server.GetAsync);
    }

    private void AddServices(IServiceCollection services) => services.AddSingleton<ISourceStore>(_originals)
        .AddSingleton<IConverter>(new FakeConverter(VersionEcho.ConvertAsync));

    private (string, string)[] CreateSettings(UrlOwner owner) =>
    [
        .. StubServer.Loopback,
        ("Pictures:Cache:Folder", _folder),
        ("Pictures:Cache:FreeBytesMin", "0"),
        ("Pictures:AllowUnsigned", $"{owner == UrlOwner.ServerUnsigned}"),
        ("Pictures:SigningPairs:0:Key", GetPair(Server).Key),
        ("Pictures:SigningPairs:0:Salt", GetPair(Server).Salt),
        ("Pictures:Sources:Allowed:0", _origins[Server].Url("")),
        ("Pictures:Sources:Allowed:1", $"local:///{Server}/"),
        ("Pictures:Sources:Allowed:2", $"local:///{Common}/"),
    ];

    private MemoryFeed CreateFeed(TenantLimits? limits)
    {
        var (plan, feed) = (Accounts.Plan, new MemoryFeed());
        feed.Put(
            plan,
            plan with { Plan = "small", Limits = limits ?? plan.Limits },
            Accounts.Tenant(Anna) with
            {
                Plan = "small",
                Extras = CreateExtras(Anna) with { Hosts = [AnnasHost] },
            },
            Accounts.Tenant(Bob) with { Extras = CreateExtras(Bob) },
            Accounts.Tenant(Suspended, TenantState.Suspended) with
            {
                Extras = CreateExtras(Anna) with { SigningPairs = [GetPair(Suspended)] },
            });
        return feed;
    }

    private TenantExtras CreateExtras(string account) => new()
    {
        SigningPairs = [GetPair(account)],
        Sources = [new AllowedSource("http", "127.0.0.1", _origins[account].Port)],
        Originals = [$"local:///{account}/", $"local:///{Common}/"],
    };
}
