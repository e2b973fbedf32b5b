using System.Globalization;

namespace Millrace.Bench.Ceiling;

/// <summary>The addresses of the methods that a .NET process has compiled.</summary>
internal sealed class MethodMap
{
    private readonly Entry[] _entries;
    private readonly ulong[] _starts;

    /// <param name="lines">The process's perf map. Each line has an address, a length and a signature.</param>
    public MethodMap(IEnumerable<string> lines)
    {
        _entries = [.. lines.Select(Parse).OfType<Entry>().OrderBy(entry => entry.Start)];
        _starts = [.. _entries.Select(entry => entry.Start)];
        Methods = _entries.Select(entry => entry.Method).ToHashSet();
    }

    /// <summary>The methods that have run.</summary>
    public IReadOnlySet<MethodName> Methods { get; }

    /// <summary>Returns null for an address in native code.</summary>
    public MethodName? Find(ulong address)
    {
        var index = Array.BinarySearch(_starts, address);
        if (index < 0) index = ~index - 1;
        return index >= 0 && address < _entries[index].End ? _entries[index].Method : null;
    }

    private static Entry? Parse(string line)
    {
        if (line.Split(' ', 3) is not [var address, var length, var signature]) return null;
        if (MethodName.ParseSignature(signature) is not { } method) return null;
        var start = Convert.ToUInt64(address, 16);
        return new(start, start + ulong.Parse(length, NumberStyles.HexNumber, CultureInfo.InvariantCulture), method);
    }

    private sealed record Entry(ulong Start, ulong End, MethodName Method);
}
