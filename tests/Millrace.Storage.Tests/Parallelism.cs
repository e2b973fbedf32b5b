using Xunit.Sdk;
using Xunit.v3;

// Tests run sequentially, because they share the disk and the engines, and one of them measures memory.
[assembly: Parallelization(Mode = ParallelMode.None)]
