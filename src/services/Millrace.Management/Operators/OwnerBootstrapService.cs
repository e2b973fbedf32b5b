using Microsoft.Extensions.Hosting;

namespace Millrace.Management.Operators;

/// <summary>
/// Creates the initial owner token at startup if the database has no operator tokens. If several replicas start
/// concurrently, only one creates the token.
/// </summary>
public sealed class OwnerBootstrapService(OperatorTokens tokens) : IHostedService
{
    /// <summary>The token if this process created it; otherwise, null. The token is displayed only once.</summary>
    public string? Token { get; private set; }

    public async Task StartAsync(CancellationToken cancellationToken) =>
        Token = await tokens.CreateBootstrapTokenAsync(cancellationToken);

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
}
