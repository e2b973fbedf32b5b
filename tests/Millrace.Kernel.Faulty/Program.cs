using Millrace.Kernel;
using Millrace.Kernel.Faulty;

if (args is ["repeat", var times, var path, var transform]) return ConversionLoop.Run(times, path, transform);
FaultWarmUp.Run();
return KernelHost.Run(args, Faults.OnImage);
