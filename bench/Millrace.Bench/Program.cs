using System.CommandLine;
using Millrace.Bench;
using Millrace.Bench.Billing;
using Millrace.Bench.Comparison;
using Millrace.Bench.Crashes;
using Millrace.Bench.Decodes;
using Millrace.Bench.Delivery;
using Millrace.Bench.Encoders;
using Millrace.Bench.Fairness;
using Millrace.Bench.Identity;
using Millrace.Bench.Kernels;
using Millrace.Bench.Ledgers;
using Millrace.Bench.Memory;
using Millrace.Bench.Metering;
using Millrace.Bench.Micro;
using Millrace.Bench.Objects;
using Millrace.Bench.Queues;
using Millrace.Bench.Scale;
using Millrace.Bench.SideBySide;

Command[] sideBySide =
[
    EnduranceCommand.Create(),
    KernelCommand.Create(), ServiceCommand.Create(), CompareCommand.Create(), MemoryCommand.Create(),
    KernelCrashCommand.Create(),
    QueueCommand.Create(), RegionCommand.Create(), DurableCommand.Create(), IdentityCommand.Create(),
    FairnessCommand.Create(), MeteringCommand.Create(), ImageUrlsCommand.Create(), ScaleCommand.Create(),
];
var root = new RootCommand("Benchmark Millrace and compare it with alternatives within the same run.")
{
    BenchOptions.Short, BenchOptions.Root, MicroCommand.Create(), EncodersCommand.Create(), StoreCommand.Create(),
    SweepCommand.Create(),
    BillingCommand.Create(),
    LedgerCommand.Create(), DecodesCommand.Create(), AllCommand.Create(),
};
foreach (var command in sideBySide)
{
    root.Add(command);
}

// After Ctrl+C, allow time for the child servers to stop.
var invocation = new InvocationConfiguration { ProcessTerminationTimeout = TimeSpan.FromSeconds(20) };
root.SetAction(AllCommand.RunAsync);
return await root.Parse(args).InvokeAsync(invocation);
