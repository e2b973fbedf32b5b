using System.CommandLine;
using Millrace.Drills;
using Millrace.Drills.Demo;

var invocation = new InvocationConfiguration { ProcessTerminationTimeout = TimeSpan.FromMinutes(2) };
var parsed = args is ["demo", .. var options] ? DemoCommand.Create().Parse(options) : DrillCommand.Create().Parse(args);
return await parsed.InvokeAsync(invocation);
