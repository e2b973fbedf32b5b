using System.CommandLine;
using System.CommandLine.Help;
using System.CommandLine.Parsing;
using Millrace;
using Millrace.Connections;
using Millrace.Convert;
using Millrace.Help;
using Millrace.Hosting;
using Millrace.Hosting.Configuration;

var parsed = MillraceCommand.Parse(args);
if (UsageErrors.Find(parsed) is { Count: > 0 } errors) return UsageErrors.Print(parsed, errors);
if (MillraceCommand.TryWriteOverview(parsed) is { } helpExitCode) return helpExitCode;
if (args is not [ConvertCommand.Name, ..]) EnvironmentProxy.Install();
if (parsed.CommandResult.Children.Any(given => given is OptionResult { Option.Name: "--urls", Implicit: false }))
    Settings.PreferListenUrls();
var exitCode = await parsed.InvokeAsync(new InvocationConfiguration
{
    // The default of two seconds would interrupt a service's graceful shutdown, which has its own timeouts.
    ProcessTerminationTimeout = TimeSpan.FromMinutes(20),

    // Print usage errors to stderr, because stdout can carry image data.
    Output = parsed.Errors.Count > 0 ? Console.Error : Console.Out,
});
if (parsed.Action is HelpAction) CommandExamples.Write(parsed.CommandResult.Command, Console.Out);
return parsed.Errors.Count > 0 ? ExitCode.Unusable : exitCode;
