using Millrace.Core.Identity;
using Millrace.Core.Outbound;

namespace Millrace.WebConsole;

/// <summary>What the console needs to know about the process that hosts it.</summary>
public sealed record ConsoleEnvironment
{
    /// <summary>This process's listener for the image API, or null if the edges are other processes.</summary>
    public Uri? Edge { get; init; }

    /// <summary>This process's listener for <c>/v1/account</c>.</summary>
    public required Uri Account { get; init; }

    /// <summary>This process's listener for operators. With <c>--open</c>, it is the internal listener.</summary>
    public required Uri Admin { get; init; }

    /// <summary>Whether the server runs without API keys.</summary>
    public bool IsOpen { get; init; }

    /// <summary>The URLs that this process may request for tenants, or null if other processes request them.</summary>
    public OutboundRules? Outbound { get; init; }

    /// <summary>A file with a secret that all replicas share. The cookie key is derived from it.</summary>
    public required string SecretPath { get; init; }

    /// <summary>The shared log of sign-outs, or null if the server has no management database.</summary>
    public ISignOutLog? SignOuts { get; init; }

    /// <summary>The issuer whose tokens management accepts, or an empty string.</summary>
    public string OidcIssuer { get; init; } = "";

    /// <summary>The audience that management requires in those tokens.</summary>
    public string OidcAudience { get; init; } = "";

    /// <summary>
    /// Exchanges an OIDC token for a short one that fits in a cookie, and returns other credentials unchanged. Throws
    /// <see cref="IOException"/> if the database is unavailable. Null if the server has no management database.
    /// </summary>
    public Func<string, CancellationToken, Task<string>>? ExchangeOidcToken { get; init; }
}
