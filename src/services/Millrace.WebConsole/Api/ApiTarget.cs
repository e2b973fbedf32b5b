namespace Millrace.WebConsole.Api;

/// <summary>The server that a call goes to, and on whose behalf.</summary>
/// <param name="Name">The server's name in error messages.</param>
/// <param name="BaseUrl">The server's URL, with a trailing slash.</param>
internal sealed record ApiTarget(string Name, Uri BaseUrl, string? Credential, ClientInfo Client)
{
    public ApiException CreateUnreachableError(Exception cause) =>
        new(0, null, $"The {Name} did not respond. Check that it is running, and try again.", cause);

    // Prevents the credential from appearing in logs.
    public override string ToString() => Name;
}
