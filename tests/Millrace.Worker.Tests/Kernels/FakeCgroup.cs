using System.Globalization;
using System.Text;
using Millrace.Worker.Kernels;

namespace Millrace.Worker.Tests.Kernels;

/// <summary>Simulates a container's cgroup v2 files in a temporary directory.</summary>
internal sealed class FakeCgroup : IDisposable
{
    private readonly string _root = Directory.CreateTempSubdirectory("millrace-group-").FullName;

    public FakeCgroup(long limitBytes = 1000)
    {
        Write("groups", "0::/\n");
        Write("memory.max", FormattableString.Invariant($"{limitBytes}\n"));
        Write("memory.current", "500\n");
        Write("memory.stat", "anon 500\nfile 0\nshmem 0\n");
        Kills = 0;
    }

    public MemoryCgroup Group => new(Path.Combine(_root, "groups"), _root);

    /// <summary>The limit in the files <c>pids.max</c> and <c>limits</c>.</summary>
    public TaskLimit? TaskLimit => TaskLimit.Read(Path.Combine(_root, "groups"), _root, Path.Combine(_root, "limits"));

    public int Kills
    {
        set => Write("memory.events", string.Create(CultureInfo.InvariantCulture, $"low 0\noom 9\noom_kill {value}\n"));
    }

    public void Write(string file, string text)
    {
        var path = Path.Combine(_root, file);
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        // Writes in place, so that a reader that has the file open sees the new content, as with real cgroup files.
        using var stream = new FileStream(path, FileMode.OpenOrCreate, FileAccess.Write, FileShare.ReadWrite);
        stream.Write(Encoding.ASCII.GetBytes(text));
    }

    public void Dispose() => Directory.Delete(_root, recursive: true);
}
