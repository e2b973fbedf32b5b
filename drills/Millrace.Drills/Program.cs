using System.CommandLine;
using Millrace.Drills;
using Millrace.Drills.Demo;
using Millrace.Drills.FullRate;
using Millrace.Drills.PowerCut;

var invocation = new InvocationConfiguration { ProcessTerminationTimeout = TimeSpan.FromMinutes(2) };
var parsed = args switch
{
    ["demo", .. var options] => DemoCommand.Create().Parse(options),
    ["full-rate", .. var options] => FullRateCommand.Create().Parse(options),
    ["power-cut-server", .. var options] => PowerCutCommand.Create().Parse(options),
    _ => DrillCommand.Create().Parse(args),
};
return await parsed.InvokeAsync(invocation);
