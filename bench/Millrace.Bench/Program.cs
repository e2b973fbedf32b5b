using System.CommandLine;
using Millrace.Bench;
using Millrace.Bench.Billing;
using Millrace.Bench.Comparison;
using Millrace.Bench.Crashes;
using Millrace.Bench.Decodes;
using Millrace.Bench.Delivery;
using Millrace.Bench.Encoders;
using Millrace.Bench.Fairness;
using Millrace.Bench.Memory;
using Millrace.Bench.Queues;
using Millrace.Bench.Serving;
using Millrace.Bench.SideBySide;

var root = new RootCommand("Measure the figures that the manual publishes. See docs/internals/performance.md.")
{
    BenchOptions.Short, BenchOptions.Root,
    CompareCommand.Create(), EncodersCommand.Create(), DecodesCommand.Create(), ImageUrlsCommand.Create(),
    RegionCommand.Create(), DurableCommand.Create(), MemoryCommand.Create(), KernelCrashCommand.Create(),
    FairnessCommand.Create(), BillingCommand.Create(), SweepCommand.Create(), ServingCommand.Create(),
};

// After Ctrl+C, allow time for the child servers to stop.
var invocation = new InvocationConfiguration { ProcessTerminationTimeout = TimeSpan.FromSeconds(20) };
return await root.Parse(args).InvokeAsync(invocation);
