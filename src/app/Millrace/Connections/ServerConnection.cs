using Millrace.Client;
using Millrace.Core.Http;
using Millrace.Hosting;
using Millrace.Hosting.Roles;

namespace Millrace.Connections;

/// <summary>A <see cref="MillraceClient"/> with its own timeout and request headers.</summary>
internal sealed class ServerConnection : IDisposable
{
    private readonly HttpClient _http;
    private readonly Uri? _address;

    /// <param name="timeout">The time for which an attempt may send and receive no data.</param>
    /// <param name="openTenant">The tenant to name in requests to a server that runs with <c>--open</c>.</param>
    public ServerConnection(MillraceOptions options, TimeSpan timeout, string? openTenant = null)
    {
        _address = options.BaseUrl;
        var sockets = HttpHandlers.CreateExternal(CommandTls.Configure);
        var handler = new StallTimeoutHandler(sockets, timeout, TimeProvider.System);
        _http = new HttpClient(new UploadPacingHandler(handler, TimeProvider.System))
        {
            Timeout = Timeout.InfiniteTimeSpan,
        };
        if (openTenant is not null) _http.DefaultRequestHeaders.Add("Millrace-Tenant", openTenant);
        Client = new MillraceClient(options, _http);
    }

    public MillraceClient Client { get; }

    /// <summary>Runs an action and prints any error of its requests to stderr.</summary>
    /// <param name="service">The name of the server in error messages, such as <c>the edge</c>.</param>
    /// <returns>
    /// The action's result, <see cref="ExitCode.Failed"/> if a request was rejected, or <see cref="ExitCode.Unusable"/>
    /// if the server is unreachable.
    /// </returns>
    public async Task<int> GuardAsync(string service, Func<Task<int>> act)
    {
        try
        {
            return await act();
        }
        catch (MillraceException exception) when (exception.Code is null)
        {
            return Reject($"{exception.Message} Check that {_address} is the URL of {service}.");
        }
        catch (Exception exception) when (exception is MillraceException or RequestRejectedException)
        {
            return Reject(exception.Message);
        }
        catch (HttpRequestException exception)
        {
            return RoleHost.Fail($"The request to {service} failed: {CommandTls.Explain(exception, _address)}");
        }
        catch (TaskCanceledException exception) when (exception.InnerException is TimeoutException)
        {
            return RoleHost.Fail($"The request to {service} at {_address} timed out. {exception.Message}");
        }
    }

    /// <summary>Prints an error to stderr and returns <see cref="ExitCode.Failed"/>.</summary>
    public static int Reject(string reason)
    {
        RoleHost.Fail(reason);
        return ExitCode.Failed;
    }

    public void Dispose() => _http.Dispose();
}
