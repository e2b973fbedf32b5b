using System.Text.RegularExpressions;

namespace Millrace.Bench.Ceiling;

/// <summary>A managed method. Overloads have the same name, and so do an async method and its state machine.</summary>
/// <param name="Type">The full name of the type, without type arguments. A plus sign precedes a nested type.</param>
internal sealed partial record MethodName(string Type, string Method)
{
    public string OutermostType => Type.Split('+')[0];

    /// <summary>Creates the name from that of a compiled method.</summary>
    public static MethodName FromCompiled(string type, string method)
    {
        var machine = StateMachine().Match(type);
        return machine.Success ? new(machine.Groups["type"].Value, machine.Groups["method"].Value) : new(type, method);
    }

    /// <summary>Parses a signature in the runtime's perf map. Returns null for a stub.</summary>
    public static MethodName? ParseSignature(string text)
    {
        var found = Signature().Match(text);
        return found.Success ? FromCompiled(found.Groups["type"].Value, found.Groups["method"].Value) : null;
    }

    [GeneratedRegex(@"^(?<type>.+)\+<(?<method>\w+)>d__\d+(`\d+)?$")]
    private static partial Regex StateMachine();

    [GeneratedRegex(@"\] (?<type>[^\s\[]+)(\[\S*\])?::(?<method>[^(]+)\(")]
    private static partial Regex Signature();
}
