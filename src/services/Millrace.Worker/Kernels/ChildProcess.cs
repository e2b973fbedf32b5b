using System.ComponentModel;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using System.Text;

namespace Millrace.Worker.Kernels;

/// <summary>The exit status of a child process.</summary>
/// <param name="Signal">The signal that terminated the process, or 0 if it exited normally.</param>
/// <param name="Code">The exit code, or 0 if a signal terminated the process.</param>
internal readonly record struct ChildExit(int Signal, int Code)
{
    /// <summary>Decodes the status returned by <c>waitpid</c>.</summary>
    public static ChildExit FromStatus(int status) =>
        (status & 0x7F) == 0 ? new ChildExit(0, (status >> 8) & 0xFF) : new ChildExit(status & 0x7F, 0);

    public override string ToString() => Signal != 0 ? $"signal {Signal}" : $"exit code {Code}";
}

/// <summary>
/// A child process with exactly three file descriptors: stdin and stderr are sockets, and stdout is <c>/dev/null</c>.
/// The process receives only the specified environment variables.
/// </summary>
internal sealed class ChildProcess
{
    private const int WriteOnly = 1;

    /// <summary>
    /// The requested send buffer size. Linux grants at most twice <c>net.core.wmem_max</c>. A large buffer lets a
    /// typical photo be sent in one write, so the kernel does not wait for the worker between chunks.
    /// </summary>
    private const int SendBufferBytes = 1024 * 1024;

    private readonly Lock _lock = new();
    private ChildExit? _exit;

    private ChildProcess(int processId, SafeSocketHandle frames, SafeSocketHandle errors)
    {
        ProcessId = processId;
        Frames = new Socket(frames) { SendBufferSize = SendBufferBytes };
        Errors = new Socket(errors);
    }

    public int ProcessId { get; }

    /// <summary>The parent's end of the child's stdin socket.</summary>
    public Socket Frames { get; }

    /// <summary>
    /// The parent's end of the child's stderr socket. A pipe is not used because reading from one would block a thread.
    /// </summary>
    public Socket Errors { get; }

    /// <summary>Starts a program.</summary>
    /// <exception cref="Win32Exception">The program cannot be started. No descriptors are left open.</exception>
    public static ChildProcess Start(string path, IReadOnlyList<string> arguments, IReadOnlyList<string> environment)
    {
        var frames = CreateSocketPair();
        try
        {
            var errors = CreateSocketPair();
            try
            {
                var failure = Spawn(
                    path, arguments, environment, frames.ChildDescriptor, errors.ChildDescriptor, out var processId);
                return failure == 0
                    ? new ChildProcess(processId, frames.TakeParentHandle(), errors.TakeParentHandle())
                    : throw new Win32Exception(failure, $"'{path}' cannot be started (errno {failure}).");
            }
            finally
            {
                errors.Dispose();
            }
        }
        finally
        {
            frames.Dispose();
        }
    }

    /// <summary>
    /// Sends SIGKILL. Does nothing after the process has been reaped, because its process ID may have been reused.
    /// </summary>
    public void Kill()
    {
        lock (_lock)
        {
            if (_exit is null) _ = Posix.kill(ProcessId, Posix.SignalKill);
        }
    }

    /// <summary>Reaps the process and returns its exit status, or returns null if it is still running.</summary>
    public ChildExit? TryReap()
    {
        lock (_lock)
        {
            if (_exit is null && Posix.waitpid(ProcessId, out var status, Posix.WaitNoHang) == ProcessId)
                _exit = ChildExit.FromStatus(status);
            return _exit;
        }
    }

    private static unsafe int Spawn(
        string path, IReadOnlyList<string> arguments, IReadOnlyList<string> environment, int socket, int errors,
        out int processId)
    {
        var actions = stackalloc byte[Posix.OpaqueBytes];
        var attributes = stackalloc byte[Posix.OpaqueBytes];
        var signals = stackalloc byte[Posix.OpaqueBytes];
        _ = Posix.posix_spawn_file_actions_init(actions);
        _ = Posix.posix_spawnattr_init(attributes);
        var argumentBlock = AllocateStringArray([path, .. arguments]);
        var environmentBlock = AllocateStringArray(environment);
        try
        {
            // Reset signal dispositions and the signal mask, which a child would inherit (.NET ignores SIGPIPE). Use a
            // new process group, so that Ctrl+C in a terminal does not kill the child before the service has drained.
            _ = Posix.posix_spawnattr_setflags(
                attributes, Posix.SpawnSetGroup | Posix.SpawnSetSignalDefault | Posix.SpawnSetSignalMask);
            _ = Posix.sigfillset(signals);
            _ = Posix.posix_spawnattr_setsigdefault(attributes, signals);
            _ = Posix.sigemptyset(signals);

            // A service manager may signal all processes of the service, but the child must keep working while the
            // service drains. Unlike a handler, the mask also covers the child's startup.
            _ = Posix.sigaddset(signals, Posix.SignalTerminate);
            _ = Posix.sigaddset(signals, Posix.SignalInterrupt);
            _ = Posix.sigaddset(signals, Posix.SignalHangUp);
            _ = Posix.posix_spawnattr_setsigmask(attributes, signals);
            _ = Posix.posix_spawn_file_actions_adddup2(actions, socket, 0);
            _ = Posix.posix_spawn_file_actions_addopen(actions, 1, "/dev/null", WriteOnly, 0);
            _ = Posix.posix_spawn_file_actions_adddup2(actions, errors, 2);
            return Posix.posix_spawn(out processId, path, actions, attributes, argumentBlock, environmentBlock);
        }
        finally
        {
            FreeStringArray(argumentBlock);
            FreeStringArray(environmentBlock);
            _ = Posix.posix_spawn_file_actions_destroy(actions);
            _ = Posix.posix_spawnattr_destroy(attributes);
        }
    }

    private static unsafe byte** AllocateStringArray(IReadOnlyList<string> texts)
    {
        var block = (byte**)NativeMemory.AllocZeroed((nuint)texts.Count + 1, (nuint)sizeof(byte*));
        for (var i = 0; i < texts.Count; i++)
        {
            var bytes = Encoding.UTF8.GetBytes(texts[i]);
            block[i] = (byte*)NativeMemory.AllocZeroed((nuint)bytes.Length + 1);
            bytes.CopyTo(new Span<byte>(block[i], bytes.Length));
        }
        return block;
    }

    private static unsafe void FreeStringArray(byte** block)
    {
        for (var i = 0; block[i] != null; i++)
        {
            NativeMemory.Free(block[i]);
        }
        NativeMemory.Free(block);
    }

    private static unsafe SocketPair CreateSocketPair()
    {
        var descriptors = stackalloc int[2];
        return Posix.socketpair(Posix.FamilyUnix, Posix.SocketStream | Posix.CloseOnExec, 0, descriptors) == 0
            ? new SocketPair(descriptors[0], descriptors[1])
            : throw new Win32Exception(Marshal.GetLastPInvokeError(), "socketpair failed.");
    }

    private sealed class SocketPair(int ours, int theirs) : IDisposable
    {
        private SafeSocketHandle? _parentHandle = new(ours, ownsHandle: true);

        public int ChildDescriptor => theirs;

        public SafeSocketHandle TakeParentHandle()
        {
            var taken = _parentHandle!;
            _parentHandle = null;
            return taken;
        }

        public void Dispose()
        {
            _parentHandle?.Dispose();
            _ = Posix.close(theirs);
        }
    }
}
