using System.Globalization;
using System.Net;
using System.Text;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.DependencyInjection;

namespace Millrace.Engines;

/// <summary>
/// An HTTP server that stands in for another party, such as an origin or a webhook receiver. Start it with a handler,
/// or derive from it if the responses have state.
/// </summary>
public class StubServer : IAsyncDisposable
{
    private const int RequestLineBytesMax = 64 * 1024;

    private int _calls;
    private int _connections;

    /// <param name="endpoint">Where to listen. The default is a free loopback port.</param>
    /// <param name="configure">Changes the listener, for example to use TLS.</param>
    protected StubServer(IPEndPoint? endpoint = null, Action<ListenOptions>? configure = null)
    {
        var builder = WebApplication.CreateEmptyBuilder(new());
        builder.Services.AddRouting();
        builder.WebHost.UseKestrelCore().UseKestrelHttpsConfiguration().ConfigureKestrel(kestrel =>
        {
            kestrel.Limits.MaxRequestLineSize = RequestLineBytesMax;
            kestrel.Limits.MaxRequestBodySize = null;
            kestrel.ResponseHeaderEncodingSelector = _ => Encoding.UTF8;
            kestrel.Listen(endpoint ?? new(IPAddress.Loopback, 0), listener =>
            {
                listener.Use(next => connection => CountAsync(ref _connections, () => next(connection)));
                configure?.Invoke(listener);
            });
        });
        App = builder.Build();
        App.Use((context, next) => CountAsync(ref _calls, () => next(context)));
    }

    /// <summary>The settings that allow Millrace to connect to a stub on loopback.</summary>
    public static (string Key, string Value)[] Loopback =>
        [("Outbound:AllowHttp", "true"), ("Outbound:AllowedNetworks:0", "127.0.0.1/32")];

    /// <summary>The server's URL, without a trailing slash.</summary>
    public string Address { get; private set; } = "";

    public Uri Endpoint => new(Address);

    public int Port => Endpoint.Port;

    /// <summary>The number of requests received.</summary>
    public int Calls => Volatile.Read(ref _calls);

    /// <summary>The number of connections accepted.</summary>
    public int Connections => Volatile.Read(ref _connections);

    /// <summary>The application to which a derived class adds its handlers.</summary>
    protected WebApplication App { get; }

    /// <summary>Starts a server that passes every request to one handler.</summary>
    /// <param name="endpoint">Where to listen. The default is a free loopback port.</param>
    public static Task<StubServer> StartAsync(RequestDelegate respond, IPEndPoint? endpoint = null)
    {
        var server = new StubServer(endpoint);
        server.App.Run(respond);
        return ListenAsync(server);
    }

    /// <summary>Replaces <c>{0}</c> in the text with the server's port.</summary>
    public string WithPort(string text) =>
        text.Replace("{0}", Port.ToString(CultureInfo.InvariantCulture), StringComparison.Ordinal);

    /// <summary>Stops the server, and aborts the requests in flight.</summary>
    public virtual ValueTask DisposeAsync()
    {
        GC.SuppressFinalize(this);
        return App.DisposeAsync();
    }

    /// <summary>Starts a server whose handlers have been added.</summary>
    protected static async Task<T> ListenAsync<T>(T server)
        where T : StubServer
    {
        await server.App.StartAsync();
        server.Address = server.App.Urls.Single();
        return server;
    }

    private static Task CountAsync(ref int count, Func<Task> next)
    {
        Interlocked.Increment(ref count);
        return next();
    }
}
