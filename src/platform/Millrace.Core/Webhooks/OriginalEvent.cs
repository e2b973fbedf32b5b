namespace Millrace.Core.Webhooks;

/// <summary>
/// The event that reports a stored upload. It is sent to the webhook that the upload names, whichever types the
/// endpoint lists.
/// </summary>
public static class OriginalEvent
{
    public const string TypeName = "original.stored";

    /// <summary>Returns the <c>webhook-id</c> header value.</summary>
    public static string GetMessageId(Guid id) => $"msg_{id:N}_stored";
}
