using System.Diagnostics;
using Millrace.Testing;

namespace Millrace.Contracts.Objects;

/// <summary>A child process that uses a store and accepts one command per line. Disposing kills the process.</summary>
public sealed class StoreProcess : IDisposable
{
    private readonly Process _process;

    /// <summary>Starts the process.</summary>
    public StoreProcess(ProcessStartInfo start)
    {
        start.RedirectStandardInput = true;
        start.RedirectStandardOutput = true;
        _process = Process.Start(start)!;
    }

    /// <summary>Sends a command and returns the first line of the response.</summary>
    public async Task<string> ExecuteAsync(string command)
    {
        await SendAsync(command);
        return await ReadLineAsync() ?? throw new InvalidOperationException("The process exited; see its stderr.");
    }

    /// <summary>Sends a command without waiting for a response.</summary>
    public async Task SendAsync(string command)
    {
        await _process.StandardInput.WriteLineAsync(command);
        await _process.StandardInput.FlushAsync();
    }

    /// <summary>Reads the next output line, or returns null if the process has exited.</summary>
    public Task<string?> ReadLineAsync() => _process.StandardOutput.ReadLineAsync().Within();

    /// <summary>Sends SIGKILL. Output that the process has already written can still be read.</summary>
    public void Kill() => _process.Kill();

    /// <inheritdoc/>
    public void Dispose()
    {
        if (!_process.HasExited) _process.Kill();
        _process.Dispose();
    }
}
