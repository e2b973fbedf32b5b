using System.Globalization;
using Millrace.Harness.Running;

namespace Millrace.Harness.Watch;

/// <summary>Watches the threads on which .NET recompiles frequently called methods, through /proc.</summary>
internal static class CompilerMonitor
{
    /// <summary>Rarely called methods are still recompiled after hours, so the fraction never reaches zero.</summary>
    private const double FinishedFraction = 0.05;

    private const int QuietSamplesMin = 2;
    private const double TicksPerSecond = 100;
    private const string CompilerThread = "(.NET Tiered";

    // A compiler thread exits after four idle seconds, and must be sampled before then.
    private static readonly TimeSpan SampleInterval = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(10);

    /// <summary>Waits until the roles, which must be under load, spend almost no CPU time on compilation.</summary>
    /// <exception cref="TimeoutException">The roles are still compiling, or no compiler thread was found.</exception>
    public static async Task WaitUntilFinishedAsync(
        IReadOnlyList<RoleProcess> roles, CancellationToken cancellationToken)
    {
        var (time, threads) = (TimeProvider.System, new Dictionary<string, ThreadTime>());
        var (start, before) = (time.GetTimestamp(), Sample(roles, threads));
        for (var quiet = 0; quiet < QuietSamplesMin;)
        {
            if (time.GetElapsedTime(start) > Timeout)
                throw new TimeoutException($"Compilation has not finished after {before.Compiler:0.0} s of CPU time.");
            await Task.Delay(SampleInterval, time, cancellationToken);
            var now = Sample(roles, threads);
            var isQuiet = now.Compiler - before.Compiler < FinishedFraction * (now.Total - before.Total);
            (quiet, before) = (isQuiet && now.Compiler > 0 ? quiet + 1 : 0, now);
        }
        Console.Out.WriteLine(
            $"compilation finished after {time.GetElapsedTime(start).TotalSeconds:0} s, and took "
            + $"{before.Compiler / roles.Count:0.0} s of CPU time per process");
    }

    private static (double Compiler, double Total) Sample(
        IEnumerable<RoleProcess> roles, Dictionary<string, ThreadTime> threads)
    {
        foreach (var folder in roles.SelectMany(role => Directory.GetDirectories($"/proc/{role.Id}/task")))
        {
            try
            {
                var text = File.ReadAllText(Path.Combine(folder, "stat"));
                var ticks = text[(text.LastIndexOf(')') + 2)..].Split(' ')[11..13]
                    .Sum(field => long.Parse(field, CultureInfo.InvariantCulture));
                threads[folder] = new(text.Contains(CompilerThread, StringComparison.Ordinal), ticks / TicksPerSecond);
            }
            catch (IOException)
            {
                // The thread has exited, so its previous sample is final.
            }
        }
        var compilers = threads.Values.Where(thread => thread.IsCompiler);
        return (compilers.Sum(thread => thread.Seconds), threads.Values.Sum(thread => thread.Seconds));
    }

    private readonly record struct ThreadTime(bool IsCompiler, double Seconds);
}
