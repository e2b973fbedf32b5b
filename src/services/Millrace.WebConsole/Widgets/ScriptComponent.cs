using System.Diagnostics.CodeAnalysis;
using Microsoft.AspNetCore.Components;
using Microsoft.JSInterop;

namespace Millrace.WebConsole.Widgets;

/// <summary>The base of components that call one of the scripts in <c>Assets</c>.</summary>
/// <param name="module">The name of the script, without its extension.</param>
[SuppressMessage("Usage", "BL0016", Justification = "Callers handle a failed call, and a notification may be lost.")]
public abstract class ScriptComponent(string module) : ConsoleComponent
{
    private IJSObjectReference? _module;

    [Inject] private IJSRuntime Scripts { get; set; } = null!;

    [Inject] private Reconnections Reconnections { get; set; } = null!;

    /// <summary>
    /// Calls a function, which must be safe to repeat. Blazor loses the calls that are pending while the connection is
    /// down, so they are repeated when it is restored.
    /// </summary>
    protected async Task<T> CallAsync<T>(string function, params object?[] arguments)
    {
        while (true)
        {
            using var attempt = CancellationTokenSource.CreateLinkedTokenSource(Closing);
            var restored = Reconnections.Next;
            var call = InvokeAsync<T>(function, arguments, attempt.Token);
            if (await Task.WhenAny(call, restored) == call) return await call;
            await attempt.CancelAsync();
        }
    }

    /// <summary>Calls a function without waiting for it. This also works after the component was removed.</summary>
    protected void Notify(string function, params object?[] arguments) =>
        _ = _module?.InvokeVoidAsync(function, arguments).AsTask();

    private async Task<T> InvokeAsync<T>(string function, object?[] arguments, CancellationToken cancellationToken)
    {
        _module ??= await Scripts.InvokeAsync<IJSObjectReference>(
            "import", cancellationToken, $"./_assets/{module}.js");
        return await _module.InvokeAsync<T>(function, cancellationToken, arguments);
    }
}
