namespace Millrace.WebConsole.Api;

/// <summary>An API call failed. The message is suitable for the user.</summary>
/// <param name="status">The HTTP status, or 0 if no usable response arrived.</param>
/// <param name="code">The API's error code, if there is one.</param>
public sealed class ApiException(int status, string? code, string message, Exception? cause = null)
    : Exception(message, cause)
{
    public int Status { get; } = status;

    public string? Code { get; } = code;

    /// <summary>Whether the service failed, rather than rejecting the request.</summary>
    public bool IsUnavailable => Status is 0 or >= 500;

    /// <summary>Creates the error for an action that has had no effect.</summary>
    /// <param name="reason">Completes "Nothing was changed, because".</param>
    public static ApiException NoChange(string reason) => new(409, null, $"Nothing was changed, because {reason}.");
}
