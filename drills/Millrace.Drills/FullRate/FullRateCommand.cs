using System.CommandLine;
using System.Net;
using Millrace.Drills.Checkers;
using Millrace.Engines;

namespace Millrace.Drills.FullRate;

/// <summary>Runs <c>./dev drill full-rate</c>, which offers the design load to a region.</summary>
internal static class FullRateCommand
{
    private const int Passed = 0;
    private const int Failed = 1;
    private const int Unknown = 3;
    private const int RateMin = 100;

    private static readonly Option<int> Tenants = CreateOption("--tenants", RatePlan.Mission.Tenants, 100);
    private static readonly Option<int> Minutes = CreateOption("--minutes", RatePlan.Mission.Duration.Minutes, 1);

    private static readonly Option<int[]> Rates = new("--rate")
    {
        Description = $"At least {RateMin}. Several rates are tried in their order until one passes.",
        DefaultValueFactory = _ => [.. RatePlan.Mission.Rates],
        AllowMultipleArgumentsPerToken = true,
        Validators =
        {
            result =>
            {
                if (result.GetValueOrDefault<int[]>().Any(rate => rate < RateMin))
                    result.AddError($"--rate must be at least {RateMin}.");
            },
        },
    };

    public static RootCommand Create()
    {
        var root = new RootCommand("Offer many tenants' image requests to a region, inject faults, and bill them.")
        {
            Tenants, Rates, Minutes,
        };
        root.SetAction((parsed, cancel) => RunAsync(
            new(parsed.GetValue(Tenants), parsed.GetValue(Rates)!, TimeSpan.FromMinutes(parsed.GetValue(Minutes))),
            cancel));
        return root;
    }

    private static Option<int> CreateOption(string name, int defaultValue, int minimum) => new(name)
    {
        Description = $"At least {minimum}.",
        DefaultValueFactory = _ => defaultValue,
        Validators =
        {
            result =>
            {
                if (result.GetValueOrDefault<int>() < minimum) result.AddError($"{name} must be at least {minimum}.");
            },
        },
    };

    private static async Task<int> RunAsync(RatePlan plan, CancellationToken cancellationToken)
    {
        // All requests go to the loopback interface, so ignore a proxy in the environment.
        HttpClient.DefaultProxy = new WebProxy();
        var kept = Path.Combine(Checkout.Root, "artifacts/drills/full-rate");
        using var only = DrillSession.TryLock(kept);
        if (only is null) return Finish(Unknown, $"unknown: Another run is using {kept}.");
        var folder = Path.Combine(kept, "run");
        if (Directory.Exists(folder)) Directory.Delete(folder, recursive: true);
        Directory.CreateDirectory(folder);
        try
        {
            await using var store =
                await SeededBucket.StartAsync(plan.Tenants, kept, Path.Combine(folder, "store"), cancellationToken);
            await using var region = await RateRegion.StartAsync(plan, store, folder, cancellationToken);
            using var run = new FullRateRun(plan, region, store, folder, TimeProvider.System);
            var (rate, checks) = await run.RunAsync(cancellationToken);
            return Judge(plan, rate, checks, folder);
        }
        catch (Exception exception) when (!cancellationToken.IsCancellationRequested
            && exception is InvalidOperationException or TimeoutException or HttpRequestException
                or TaskCanceledException)
        {
            return Finish(Failed, $"failed: {exception.Message}\nThe logs are in {folder}.");
        }
    }

    private static int Judge(RatePlan plan, int rate, IReadOnlyList<CheckResult> results, string folder)
    {
        var text = $"at {rate:N0} requests per second from {plan.Tenants:N0} tenants; {folder}";
        if (results.Any(result => result.State is CheckState.Broken)) return Finish(Failed, $"failed {text}");
        return results.Any(result => result.State is CheckState.Unknown)
            ? Finish(Unknown, $"unknown {text}")
            : Finish(Passed, $"passed {text}");
    }

    private static int Finish(int exitCode, string verdict)
    {
        Console.Out.WriteLine($"full-rate {verdict}");
        return exitCode;
    }
}
