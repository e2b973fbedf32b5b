using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;

namespace Millrace.Kernel.Faulty;

/// <summary>
/// Compiles and links the fault code before the sandbox blocks file access. Otherwise a probe could fail because an
/// assembly cannot be loaded, which would prove nothing about the sandbox. Native AOT builds do not need this step.
/// </summary>
internal static class FaultWarmUp
{
    private const BindingFlags All =
        BindingFlags.Static | BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic
        | BindingFlags.DeclaredOnly;

    [UnconditionalSuppressMessage("Trimming", "IL2026", Justification = "Runs only in untrimmed builds.")]
    [UnconditionalSuppressMessage("Trimming", "IL2075", Justification = "Runs only in untrimmed builds.")]
    public static void Run()
    {
        new Thread(() => { }).Start();
        if (!RuntimeFeature.IsDynamicCodeCompiled) return;
        foreach (var type in typeof(Faults).Assembly.GetTypes())
        {
            Marshal.PrelinkAll(type);
            foreach (var method in type.GetMethods(All).Where(method => !method.IsAbstract))
            {
                RuntimeHelpers.PrepareMethod(method.MethodHandle);
            }
        }
    }
}
