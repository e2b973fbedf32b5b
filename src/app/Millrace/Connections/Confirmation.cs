using System.CommandLine;

namespace Millrace.Connections;

/// <summary>Asks on a terminal before a command does something that cannot be undone.</summary>
internal static class Confirmation
{
    public static Option<bool> Yes { get; } =
        new("--yes") { Description = "Give the confirmation that a terminal would ask for." };

    public static bool HasTerminal => !Console.IsInputRedirected && !Console.IsErrorRedirected;

    /// <summary>States a consequence, and asks whether to continue.</summary>
    /// <exception cref="RequestRejectedException">The user did not agree, or there is no terminal.</exception>
    public static async Task AskAsync(string consequence, CancellationToken cancellationToken)
    {
        if (!HasTerminal)
            throw new RequestRejectedException($"{consequence} To do that, add --yes. Nothing was changed.");
        Console.Error.Write($"{consequence} Continue? [y/N] ");
        var answer = await Task.Run(Console.In.ReadLine, cancellationToken).WaitAsync(cancellationToken);
        if (answer?.Trim().ToUpperInvariant() is not ("Y" or "YES"))
            throw new RequestRejectedException("Nothing was changed. To continue without the question, add --yes.");
    }
}
