using System.CommandLine;
using Millrace.Admin;
using Millrace.Bills;
using Millrace.Config;
using Millrace.Convert;
using Millrace.Doctor;
using Millrace.Health;
using Millrace.Hosting;
using Millrace.Init;
using Millrace.Jobs;
using Millrace.Pictures;
using Millrace.Plan;
using Millrace.Poison;
using Millrace.Roles;
using Millrace.Top;
using Millrace.Url;
using Millrace.Usage;

var root = new RootCommand("Millrace resizes and converts images, as a service or on the command line.")
{
    ServeCommand.Create(),
    EdgeCommand.Create(),
    WorkerCommand.Create(),
    WebhooksCommand.Create(),
    ManageCommand.Create(),
    TenantsCommand.Create(),
    KeysCommand.Create(),
    PlansCommand.Create(),
    PoisonCommand.Create(),
    PicturesCommand.Create(),
    ConvertCommand.Create(),
    UrlCommand.Create(),
    JobsCommand.Create(),
    UsageCommand.Create(),
    BillCommand.Create(),
    ArchiveCommand.Create(),
    DoctorCommand.Create(),
    HealthCommand.Create(),
    TopCommand.Create(),
    ConfigCommand.Create(),
    InitCommand.Create(),
    PlanCommand.Create(),
};

var parsed = root.Parse(args);
var exitCode = await parsed.InvokeAsync(new InvocationConfiguration
{
    // The default of two seconds would interrupt a service's graceful shutdown, which has its own timeouts.
    ProcessTerminationTimeout = TimeSpan.FromMinutes(20),

    // Print usage errors to stderr, because stdout can carry image data.
    Output = parsed.Errors.Count > 0 ? Console.Error : Console.Out,
});
return parsed.Errors.Count > 0 ? ExitCode.Unusable : exitCode;
