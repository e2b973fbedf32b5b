namespace Millrace.ClusterChecks.Checks;

/// <summary>The result of a check, made up of individual expectations.</summary>
internal sealed class Verdict(string name)
{
    private readonly List<bool> _lines = [];

    public string Name { get; } = name;

    public bool Passed => _lines.Count > 0 && _lines.All(holds => holds);

    /// <summary>Records whether an expectation holds, and prints it immediately to show progress.</summary>
    public void Expect(bool holds, string text)
    {
        _lines.Add(holds);
        Console.Out.WriteLine($"  {(holds ? "ok  " : "FAIL")} {text}");
    }

    /// <summary>Prints whether the check passed.</summary>
    public void Print() => Console.Out.WriteLine($"check {Name}: {(Passed ? "passed" : "failed")}");
}
