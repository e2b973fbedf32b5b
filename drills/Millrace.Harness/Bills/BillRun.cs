using System.Diagnostics;
using Millrace.Engines;
using Millrace.Harness.Hosts;
using Millrace.Harness.Running;

namespace Millrace.Harness.Bills;

/// <summary>Runs billing commands with a fake clock, because a month can be billed only after it ends.</summary>
/// <param name="program">Path of the millrace executable.</param>
/// <param name="environment">Additional environment variables.</param>
internal sealed class BillRun(string program, string settingsPath, IReadOnlyDictionary<string, string> environment)
{
    /// <summary>Runs a command to completion.</summary>
    /// <param name="at">The time on the command's clock when it starts.</param>
    /// <param name="arguments">The arguments, excluding --settings.</param>
    /// <exception cref="FileNotFoundException">libfaketime is not installed.</exception>
    public Task<CommandResult> RunAsync(
        DateTimeOffset at, IEnumerable<string> arguments, CancellationToken cancellationToken)
    {
        var start = new ProcessStartInfo(program, [.. arguments, "--settings", settingsPath]);
        foreach (var (name, value) in environment) start.Environment[name] = value;
        foreach (var (name, value) in FakeClockEnvironment.At(at)) start.Environment[name] = value;
        return Shell.CaptureAsync(start, cancellationToken);
    }
}
