using Millrace.DeliberateBugs;

Console.Error.WriteLine($"Add this assembly to DOTNET_STARTUP_HOOKS and set {Saboteur.Switch} to the bug to inject.");
return 2;

/// <summary>
/// The runtime calls this hook before the program starts if DOTNET_STARTUP_HOOKS names this assembly. The class must be
/// in the global namespace. The product has no code or switch for these bugs and does not ship this assembly.
/// </summary>
internal static class StartupHook
{
    public static void Initialize() => Saboteur.Start(Environment.GetEnvironmentVariable(Saboteur.Switch));
}
