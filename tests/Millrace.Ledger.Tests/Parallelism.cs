using Xunit.Sdk;
using Xunit.v3;

// Tests run sequentially because they share one server, which some of them kill or pause.
[assembly: Parallelization(Mode = ParallelMode.None)]
