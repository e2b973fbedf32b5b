using System.Net;
using System.Net.Sockets;
using Amazon.Runtime;
using Amazon.S3;
using Amazon.S3.Model;
using Millrace.Core.Objects;
using Millrace.Core.Retries;

namespace Millrace.Storage.S3;

/// <summary>Converts S3 errors to <see cref="ObjectStoreException"/> and decides whether to retry.</summary>
internal static class S3Failure
{
    private const string NoSuchBucket = "NoSuchBucket";
    private const HttpStatusCode InsufficientStorage = (HttpStatusCode)507;

    // Multiplies the retry delay after a 429. With the default delay this gives one second, because Cloudflare R2
    // accepts one write per key per second.
    private const int ThrottleDelayFactor = 5;

    private static readonly HashSet<string> FullCodes =
        ["QuotaExceeded", "XMinioStorageFull", "InsufficientStorage", "InsufficientCapacity"];

    /// <summary>Checks whether an exception indicates a failed request rather than a bug.</summary>
    public static bool IsRequestFailure(Exception exception) =>
        exception is AmazonServiceException or AmazonClientException or HttpRequestException or IOException
            or TimeoutException or SocketException;

    /// <summary>Checks whether the store reported that the object does not exist.</summary>
    public static bool IsNotFound(AmazonS3Exception exception) =>
        exception.StatusCode == HttpStatusCode.NotFound && exception.ErrorCode != NoSuchBucket;

    /// <summary>Reads the body of a 404 response, which says whether only the object is missing.</summary>
    /// <exception cref="AmazonS3Exception">The bucket does not exist.</exception>
    public static async Task ThrowIfBucketIsMissingAsync(Stream body, CancellationToken cancellationToken)
    {
        using var reader = new StreamReader(body);
        var text = await reader.ReadToEndAsync(cancellationToken);
        if (!text.Contains($">{NoSuchBucket}<", StringComparison.Ordinal)) return;
        throw new AmazonS3Exception(
            "The bucket does not exist.", ErrorType.Sender, NoSuchBucket, requestId: null, HttpStatusCode.NotFound);
    }

    /// <summary>Wraps an SDK exception.</summary>
    /// <param name="what">The attempted operation, including the object key or bucket name.</param>
    public static ObjectStoreException From(Exception exception, string what) => exception switch
    {
        ObjectStoreException wrapped => wrapped,
        InvalidObjectStateException archived => CreateArchivedException(archived, what),
        _ => new(GetFault(exception), $"Object store error: could not {what}: {Describe(exception)}", exception),
    };

    /// <summary>Classifies a failed attempt. Returns null if the exception is not a request failure.</summary>
    /// <param name="what">The attempted operation, including the object key or bucket name.</param>
    public static AttemptFailure? Classify(S3ObjectStoreOptions options, string what, Exception exception)
    {
        if (exception is OperationCanceledException)
            return new AttemptFailure(CreateTimeoutException(options.SilenceTimeout, what, exception), IsPassing: true);
        if (!IsRequestFailure(exception)) return null;
        var failure = From(exception, what);
        var isCrowded = exception is AmazonS3Exception { StatusCode: HttpStatusCode.TooManyRequests };
        return new AttemptFailure(
            failure, failure.Fault == ObjectStoreFault.Unavailable,
            isCrowded ? options.RetryDelay * ThrottleDelayFactor : TimeSpan.Zero);
    }

    private static ObjectStoreException CreateArchivedException(InvalidObjectStateException exception, string what)
    {
        var storageClass = exception.StorageClass?.Value ?? "for archives";
        var message = $"Object store error: could not {what}, because it is in the storage class {storageClass}. "
            + "Restore it, and copy it to a class that can be read immediately.";
        return new(ObjectStoreFault.Archived, message, exception) { StorageClass = storageClass };
    }

    private static ObjectStoreException CreateTimeoutException(TimeSpan timeout, string what, Exception inner) => new(
        ObjectStoreFault.Unavailable,
        $"Object store error: could not {what}: timed out after {timeout.TotalSeconds:0.#} s of inactivity.", inner);

    private static ObjectStoreFault GetFault(Exception exception) => exception switch
    {
        AmazonServiceException answer when answer.StatusCode != 0 => GetFault(answer.StatusCode, answer.ErrorCode),
        AmazonServiceException or HttpRequestException or IOException or SocketException =>
            ObjectStoreFault.Unavailable,
        // The SDK throws this exception if no connection is established within the connect timeout.
        TimeoutException => ObjectStoreFault.Unavailable,
        AmazonClientException { InnerException: HttpRequestException or IOException } => ObjectStoreFault.Unavailable,
        _ => ObjectStoreFault.Refused,
    };

    // 409 means that a conditional write conflicted with another one that is still in progress.
    private static ObjectStoreFault GetFault(HttpStatusCode status, string? code) => status switch
    {
        _ when code is not null && FullCodes.Contains(code) => ObjectStoreFault.Full,
        InsufficientStorage or HttpStatusCode.RequestEntityTooLarge => ObjectStoreFault.Full,
        HttpStatusCode.RequestTimeout or HttpStatusCode.TooManyRequests or HttpStatusCode.Conflict =>
            ObjectStoreFault.Unavailable,
        HttpStatusCode.NotImplemented => ObjectStoreFault.Refused,
        >= HttpStatusCode.InternalServerError => ObjectStoreFault.Unavailable,
        HttpStatusCode.BadRequest when code == "RequestTimeout" => ObjectStoreFault.Unavailable,
        _ => ObjectStoreFault.Refused,
    };

    private static string Describe(Exception exception) =>
        exception is AmazonServiceException { StatusCode: not 0 } answer
        ? $"{(int)answer.StatusCode} {answer.ErrorCode} {answer.Message}".TrimEnd()
        : exception.GetBaseException().Message;
}
