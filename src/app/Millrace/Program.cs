using System.CommandLine;
using Millrace;
using Millrace.Hosting;

var parsed = MillraceCommand.Create().Parse(args);
var exitCode = await parsed.InvokeAsync(new InvocationConfiguration
{
    // The default of two seconds would interrupt a service's graceful shutdown, which has its own timeouts.
    ProcessTerminationTimeout = TimeSpan.FromMinutes(20),

    // Print usage errors to stderr, because stdout can carry image data.
    Output = parsed.Errors.Count > 0 ? Console.Error : Console.Out,
});
return parsed.Errors.Count > 0 ? ExitCode.Unusable : exitCode;
