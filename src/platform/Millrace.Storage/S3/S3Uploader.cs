using System.Net;
using System.Security.Cryptography;
using Amazon.S3;
using Amazon.S3.Model;
using Millrace.Core.Objects;
using Millrace.Core.Retries;

namespace Millrace.Storage.S3;

/// <summary>
/// Uploads an object with retries. If the key already exists, determines whether an earlier attempt of the same upload
/// created it.
/// </summary>
/// <param name="client">A client with SDK retries disabled.</param>
/// <param name="newId">Generates unique IDs.</param>
internal sealed class S3Uploader(
    IAmazonS3 client, StoreRetryPolicy tries, S3Checksums checksums, S3ObjectStoreOptions options, Func<Guid> newId)
{
    // Identifies the upload that created an object, because an attempt whose response was lost may have succeeded.
    private const string PutHeader = "x-amz-meta-millrace-put";

    private const int SpoolBufferBytes = 128 * 1024;

    /// <summary>Uploads an object.</summary>
    /// <param name="name">The full S3 key, including the prefix.</param>
    /// <param name="content">The data, which is read to the end.</param>
    /// <param name="cancellationToken">Cancels the upload. The object may still be stored.</param>
    public async Task<PutOutcome> RunAsync(
        string name, Stream content, long length, PutMode mode, CancellationToken cancellationToken)
    {
        var source = await BufferAsync(content, length, cancellationToken);
        await using var own = source == content ? null : source;
        var (put, start) = (newId().ToString("N"), source.CanSeek ? source.Position : 0);
        try
        {
            var triesMax = source.CanSeek ? int.MaxValue : 1;
            return await tries.RunAsync($"put '{name}'", TryOnceAsync, triesMax, cancellationToken);
        }
        catch (UploadSourceException failure)
        {
            failure.Reason.Throw();
            throw;
        }

        async Task<PutOutcome> TryOnceAsync(int number, InactivityTimeout silence)
        {
            if (number > 1) source.Position = start;
            try
            {
                return await RunAttemptAsync(name, new S3UploadStream(source, length, silence), put, mode, silence);
            }
            catch (AmazonS3Exception refusal) when (checksums.DetectMissingChecksum(refusal) && source.CanSeek)
            {
                source.Position = start;
                return await RunAttemptAsync(name, new S3UploadStream(source, length, silence), put, mode, silence);
            }
        }
    }

    // Buffers small content so that the upload can be retried. One extra byte is read to detect content that is too
    // long.
    private async Task<Stream> BufferAsync(Stream content, long length, CancellationToken cancellationToken)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(length);
        if (content.CanSeek) return content;
        if (length > options.KeptBytesMax)
            return checksums.AreRequired ? await SpoolAsync(content, cancellationToken) : content;
        var bytes = new byte[length + 1];
        var read = await content.ReadAtLeastAsync(bytes, bytes.Length, throwOnEndOfStream: false, cancellationToken);
        return new MemoryStream(bytes, 0, read, writable: false);
    }

    // Spools to a temporary file to compute the checksum first, because not all stores support trailing checksums.
    private static async Task<Stream> SpoolAsync(Stream content, CancellationToken cancellationToken)
    {
        var file = new FileStream(
            Path.GetTempFileName(), FileMode.Create, FileAccess.ReadWrite, FileShare.None, SpoolBufferBytes,
            FileOptions.Asynchronous);
        try
        {
            // The open file stays usable, and its space is freed even if the process is killed.
            File.Delete(file.Name);
            await content.CopyToAsync(file, cancellationToken);
            file.Position = 0;
            return file;
        }
        catch
        {
            await file.DisposeAsync();
            throw;
        }
    }

    private async Task<PutOutcome> RunAttemptAsync(
        string name, S3UploadStream content, string put, PutMode mode, InactivityTimeout silence)
    {
        await content.CheckEmptyAsync(silence.Token);
        try
        {
            var request = CreateRequest(name, content, put, mode);
            if (checksums.AreRequired && content.CanRewind)
            {
                request.ChecksumSHA256 = Convert.ToBase64String(await SHA256.HashDataAsync(content, silence.Token));
                content.Rewind();
            }
            await client.PutObjectAsync(request, silence.Token);
            return PutOutcome.Stored;
        }
        catch (AmazonS3Exception exception) when (
            mode == PutMode.Create && exception.StatusCode == HttpStatusCode.PreconditionFailed)
        {
            silence.Restart();
            return await IsOwnUploadAsync(name, put, silence.Token) ? PutOutcome.Stored : PutOutcome.Exists;
        }
        catch (Exception exception) when (S3Failure.IsRequestFailure(exception)
            || exception is OperationCanceledException)
        {
            content.ThrowIfFailed();
            throw;
        }
    }

    private PutObjectRequest CreateRequest(string name, S3UploadStream content, string put, PutMode mode)
    {
        var request = new PutObjectRequest
        {
            BucketName = options.Bucket,
            Key = name,
            InputStream = content,
            AutoCloseStream = false,
            AutoResetStreamPosition = false,

            // With HTTPS, TLS protects the content. With HTTP, each chunk is signed.
            DisablePayloadSigning = options.Endpoint is not { Scheme: "http" },
            UseChunkEncoding = options.Endpoint is { Scheme: "http" },
        };
        request.Headers.ContentLength = content.Length;
        request.Metadata[PutHeader] = put;
        if (mode == PutMode.Create) request.IfNoneMatch = "*";
        if (options.StorageClass is { Length: > 0 } kind) request.StorageClass = new S3StorageClass(kind);
        return request;
    }

    // Returns false if the object has been deleted since the conflict, because its creator is then unknown.
    private async Task<bool> IsOwnUploadAsync(string name, string put, CancellationToken cancellationToken)
    {
        try
        {
            var head = await client.GetObjectMetadataAsync(options.Bucket, name, cancellationToken);
            return head.Metadata[PutHeader] == put;
        }
        catch (AmazonS3Exception exception) when (S3Failure.IsNotFound(exception))
        {
            return false;
        }
    }
}
