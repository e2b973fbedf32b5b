using Microsoft.AspNetCore.Components.Server.Circuits;

namespace Millrace.WebConsole.Widgets;

/// <summary>Tells the components of a tab that its connection has been restored.</summary>
public sealed class Reconnections : CircuitHandler
{
    private TaskCompletionSource _next = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private bool _isDown;

    /// <summary>Completes when the tab next reconnects.</summary>
    public Task Next => _next.Task;

    public override Task OnConnectionDownAsync(Circuit circuit, CancellationToken cancellationToken)
    {
        _isDown = true;
        return Task.CompletedTask;
    }

    public override Task OnConnectionUpAsync(Circuit circuit, CancellationToken cancellationToken)
    {
        if (_isDown)
            Interlocked.Exchange(ref _next, new(TaskCreationOptions.RunContinuationsAsynchronously)).SetResult();
        _isDown = false;
        return Task.CompletedTask;
    }
}
