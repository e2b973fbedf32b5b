namespace Millrace.Core.WorkerProtocol;

/// <summary>
/// The paths and headers of the HTTP protocol between workers and an edge's internal listener. Every request carries
/// <c>Authorization: Bearer SECRET</c>; an incorrect secret results in 401.
/// </summary>
/// <remarks>
/// <list type="bullet">
/// <item>Session: the worker opens one WebSocket per edge at <see cref="SessionPath"/> and keeps it open. Pings in both
/// directions detect an unresponsive peer. <see cref="SessionMessages"/> defines the text messages. A worker is
/// considered lost when its session ends. Unless the session was closed gracefully, a crash is recorded for each image
/// that the worker was processing.</item>
/// <item>Fetch: <c>GET <see cref="SourcePath"/>{id}</c> returns 200 with the source image followed by the watermark,
/// and the <see cref="SourceBytes"/> and <see cref="RemainingMs"/> headers. Other statuses are 410 (conversion ended),
/// 409 (claimed by another worker), 429 (retry later) and 412 (no session).</item>
/// <item>Result: <c>POST <see cref="ResultPath"/>{id}</c> sends a kernel reply (header, text and image) as defined by
/// <see cref="Imaging.KernelProtocol.KernelReplyHeader"/>. Returns 204 if the result is accepted, or 410 if no client
/// is waiting.</item>
/// <item>Release: <c>DELETE <see cref="SourcePath"/>{id}</c> releases the claim and returns 204. If the request fails,
/// the worker reports the release over its session, so the edge either receives the message or sees the session
/// end.</item>
/// <item>Strikes: after a kernel crash, <c>POST <see cref="StrikesPath"/></c> sends a <see cref="StrikeReport"/> to
/// every edge that has a session. Returns 204 once the edge counts the strikes.</item>
/// <item>Verification: <c>GET <see cref="EdgePath"/>{id}</c> answers an <see cref="Membership.EdgeAnnouncement"/>.
/// Returns 204 from the edge with that ID, and 410 from any other.</item>
/// </list>
/// </remarks>
public static class WorkerProtocolHttp
{
    /// <summary>
    /// "MRK3", which replaces the kernel's magic number at the start of a result. Edges and workers of different
    /// releases must agree on it, so it cannot change.
    /// </summary>
    public const uint ResultMagic = 0x334B524D;

    /// <summary>The path of the WebSocket for worker sessions.</summary>
    public const string SessionPath = "/internal/v1/session";

    /// <summary>The path prefix for a ticket's source image, followed by the ID as 32 hexadecimal digits.</summary>
    public const string SourcePath = "/internal/v1/sources/";

    /// <summary>The path prefix for a ticket's result, followed by the ID as 32 hexadecimal digits.</summary>
    public const string ResultPath = "/internal/v1/results/";

    /// <summary>The path to which a worker reports the strikes of an image that has crashed a kernel.</summary>
    public const string StrikesPath = "/internal/v1/strikes";

    /// <summary>The path prefix for verifying an address, followed by the edge's ID as 32 hexadecimal digits.</summary>
    public const string EdgePath = "/internal/v1/edges/";

    /// <summary>
    /// The request header that carries the worker's instance ID, as 32 hexadecimal digits, in fetch, result and release
    /// requests.
    /// </summary>
    public const string Worker = "Millrace-Worker";

    /// <summary>
    /// The fetch request header that carries the ticket's attempt number, with the suffix <c>h</c> for a hedged
    /// (duplicate) ticket.
    /// </summary>
    public const string Attempt = "Millrace-Attempt";

    /// <summary>
    /// The fetch response header that carries the size of the source image in bytes. The rest of the body is the
    /// watermark.
    /// </summary>
    public const string SourceBytes = "Millrace-Source-Bytes";

    /// <summary>The fetch response header that carries the time until the client's deadline, in milliseconds.</summary>
    public const string RemainingMs = "Millrace-Remaining-Ms";

    /// <summary>
    /// The result request header that carries the kernel time in microseconds and the number of attempts, separated by
    /// a comma.
    /// </summary>
    public const string Converted = "Millrace-Converted";
}
