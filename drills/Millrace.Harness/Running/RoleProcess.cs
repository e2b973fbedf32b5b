using System.Diagnostics;
using Millrace.Engines;

namespace Millrace.Harness.Running;

/// <summary>One process of a region. It is ready when it logs so, and stops as it would under systemd.</summary>
internal sealed class RoleProcess : IAsyncDisposable
{
    private const string ReadyMark = "is ready";

    private readonly ServerProcess _process;
    private readonly long _earlierLogBytes;

    private RoleProcess(RoleStart start)
    {
        Start = start;
        _earlierLogBytes = File.Exists(start.LogPath) ? new FileInfo(start.LogPath).Length : 0;
        var info = new ProcessStartInfo(start.Program, start.Arguments);
        foreach (var (name, value) in start.Environment) info.Environment[name] = value;
        _process = new(start.Name, info, start.LogPath)
        {
            Host = start.Host,
            IsReadyAsync = IsReadyAsync,
            StartTimeout = TimeSpan.FromMinutes(3),
        };
    }

    /// <summary>The start settings, retained for restarts.</summary>
    public RoleStart Start { get; }

    public string Name => Start.Name;

    public int Id => _process.ProcessId;

    public bool IsRunning => _process.IsRunning;

    /// <inheritdoc cref="ServerProcess.StartAsync"/>
    public static async Task<RoleProcess> StartAsync(RoleStart start, CancellationToken cancellationToken)
    {
        var role = new RoleProcess(start);
        await role._process.StartAsync(cancellationToken);
        return role;
    }

    /// <summary>Sends SIGKILL if the process is running, and waits for it to exit.</summary>
    public Task KillAsync() => _process.KillIfRunningAsync();

    /// <summary>Stops the process as systemd does with the packaged unit.</summary>
    /// <returns>The exit code.</returns>
    public async Task<int> StopAsync()
    {
        if (IsRunning) await ServiceUnit.For(Start).StopAsync(Id);
        return await _process.WaitForExitAsync();
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        if (IsRunning) await StopAsync();
        await _process.DisposeAsync();
    }

    private async Task<bool> IsReadyAsync(CancellationToken cancellationToken)
    {
        if (!File.Exists(Start.LogPath)) return false;
        using var log = new StreamReader(File.Open(Start.LogPath, FileMode.Open, FileAccess.Read, FileShare.ReadWrite));
        log.BaseStream.Position = _earlierLogBytes;
        return (await log.ReadToEndAsync(cancellationToken)).Contains(ReadyMark, StringComparison.Ordinal);
    }
}

/// <summary>The settings for starting a process.</summary>
/// <param name="Name">The process's name in the region.</param>
/// <param name="Environment">Additional environment variables.</param>
/// <param name="LogPath">The file that receives all output.</param>
/// <param name="Address">The public URL of an edge, or the health URL of a worker.</param>
/// <param name="InternalAddress">The internal URL of an edge. Null for other roles.</param>
internal sealed record RoleStart(
    string Name, string Program, IReadOnlyList<string> Arguments, IReadOnlyDictionary<string, string> Environment,
    string LogPath, Uri Address, Uri? InternalAddress)
{
    /// <summary>The host on which the process runs.</summary>
    public EngineHost Host { get; init; } = EngineHost.Loopback;
}
