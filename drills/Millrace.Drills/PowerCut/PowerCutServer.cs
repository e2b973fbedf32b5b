using System.Diagnostics;
using Millrace.Client;
using Millrace.Engines;

namespace Millrace.Drills.PowerCut;

/// <summary>A single server with default settings, and its client.</summary>
internal sealed class PowerCutServer : IAsyncDisposable
{
    private readonly ServerProcess _process;

    public PowerCutServer(PowerCutMachine machine, string data)
    {
        var port = FreePort.Take();
        var url = new Uri($"http://127.0.0.1:{port}");
        var start = new ProcessStartInfo(machine.Program, ["serve", "--open", "--data", data, "--urls", $"{url}"]);
        var log = Path.Combine(machine.Folder, Path.GetFileName(data) + ".log");
        _process = new("millrace serve", start, log) { Ports = [port], StartTimeout = TimeSpan.FromMinutes(3) };
        (Data, Url, Client) = (data, url, new(new() { BaseUrl = url, MaxRetries = int.MaxValue }));
    }

    public string Data { get; }

    public Uri Url { get; }

    public MillraceClient Client { get; }

    public Task StartAsync(CancellationToken cancellationToken) => _process.StartAsync(cancellationToken);

    /// <summary>Returns the hashes of all originals, including those in the trash.</summary>
    public async Task<HashSet<string>> ListHashesAsync(CancellationToken cancellationToken)
    {
        var trashed = Client.Originals.Trash.ListAsync(null, cancellationToken).Select(entry => entry.Original);
        return await Client.Originals.ListAsync("", cancellationToken).Concat(trashed).Select(each => each.Sha256)
            .ToHashSetAsync(cancellationToken: cancellationToken);
    }

    /// <summary>Kills the server and its kernels. It can be started again.</summary>
    public ValueTask KillAsync() => _process.DisposeAsync();

    public ValueTask DisposeAsync() => KillAsync();
}
