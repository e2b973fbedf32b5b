using System.Net;
using System.Net.Sockets;
using Amazon.Runtime;
using Millrace.Core.Retries;
using Millrace.Core.Usage;

namespace Millrace.Ledger.Dynamo;

/// <summary>Classifies failed DynamoDB requests as transient or permanent.</summary>
internal static class DynamoFailure
{
    private static readonly HashSet<string> TransientErrorCodes =
    [
        "ProvisionedThroughputExceededException", "ThrottlingException", "Throttling", "RequestLimitExceeded",
        "LimitExceededException", "InternalServerError", "ServiceUnavailable", "RequestTimeout",
    ];

    /// <summary>Returns whether an exception represents a failed request rather than a programming error.</summary>
    public static bool IsRequestFailure(Exception exception) =>
        exception is AmazonServiceException or AmazonClientException or HttpRequestException or IOException
            or TimeoutException or SocketException;

    /// <summary>
    /// Returns whether a retry may succeed because the store is unreachable, slow or throttling requests.
    /// </summary>
    public static bool IsTransient(Exception? exception) => exception switch
    {
        OperationCanceledException or HttpRequestException or IOException or TimeoutException => true,

        // HttpClient does not wrap this exception if the peer resets a connection that was just established.
        SocketException => true,

        // The response was truncated. The request may have been executed.
        AmazonUnmarshallingException => true,
        AmazonServiceException { StatusCode: 0 } => true,
        AmazonServiceException answer =>
            IsTransient(answer.StatusCode) || TransientErrorCodes.Contains(answer.ErrorCode ?? ""),
        AmazonClientException { InnerException: HttpRequestException or IOException } => true,
        _ => false,
    };

    /// <summary>
    /// Classifies the exception from a failed attempt. Returns null if the exception is not a request failure.
    /// </summary>
    /// <param name="what">The operation as a verb phrase for the error message, such as "read usage".</param>
    public static AttemptFailure? Classify(string what, Exception exception) =>
        exception is OperationCanceledException || IsRequestFailure(exception)
            ? new AttemptFailure(
                new UsageLedgerException($"The usage ledger failed to {what}: {Describe(exception)}", exception),
                IsTransient(exception))
            : null;

    private static bool IsTransient(HttpStatusCode status) =>
        status is HttpStatusCode.RequestTimeout or HttpStatusCode.TooManyRequests or >= (HttpStatusCode)500;

    private static string Describe(Exception exception) => exception switch
    {
        OperationCanceledException => "the request timed out. Check that the database is running and reachable.",
        AmazonServiceException { StatusCode: not 0 } answer =>
            $"{(int)answer.StatusCode} {answer.ErrorCode} {answer.Message}".TrimEnd(),
        _ => exception.GetBaseException().Message,
    };
}
