using System.Net;
using System.Security.Cryptography;
using System.Text;
using Amazon.S3;
using Amazon.S3.Model;
using Millrace.Configuration;
using Millrace.Core.Objects;
using Millrace.Core.Retries;

namespace Millrace.Storage.S3;

/// <summary>
/// Verifies that the bucket exists and that only one of several create-only writes to a key succeeds, both sequentially
/// and concurrently. The service's correctness depends on this guarantee.
/// </summary>
internal sealed class S3Probe(
    IAmazonS3 client, StoreRetryPolicy tries, S3Checksums checksums, S3ObjectStoreOptions options, Func<Guid> newId)
{
    private const int RacersMax = 16;
    private const int Races = 3;

    /// <summary>Returns the name of a test object. No key has it, because a segment cannot start with a dot.</summary>
    public static string CreateKey(S3ObjectStoreOptions options, Guid id) => $"{options.Prefix}.probe/{id:N}";

    /// <summary>Runs the checks.</summary>
    /// <exception cref="ObjectStoreException">The store is down or unsuitable.</exception>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        await tries.RunAsync("access the bucket", FindBucketAsync, cancellationToken);

        var name = CreateKey(options, newId());
        await tries.RunAsync("look up a test object", silence => ExistsAsync(name, silence), cancellationToken);
        await tries.RunAsync("put a test object", silence => CreateAsync(name, "first", silence), cancellationToken);
        if (await tries.RunAsync(
            "put a test object", silence => CreateAsync(name, "second", silence), cancellationToken))
        {
            throw CreateBucketException(
                "ignores 'If-None-Match: *', so two writers could both create the same object. Use a store that "
                + "supports conditional writes (Amazon S3, MinIO, Ceph), and check that no proxy removes the header.");
        }
        await DeleteAsync(name, cancellationToken);
        for (var race = 0; race < Races && !options.AllowRacingCreates; race++) await RaceAsync(cancellationToken);
    }

    // At most one of the concurrent writes may report success. None is also acceptable, because a write that succeeded
    // and was then retried reports that the object already exists.
    private async Task RaceAsync(CancellationToken cancellationToken)
    {
        var name = CreateKey(options, newId());
        var winners = await Task.WhenAll(Enumerable.Range(0, RacersMax).Select(racer => tries.RunAsync(
            "put a test object", silence => RaceAsync(name, $"racer {racer}", silence), cancellationToken)));
        await DeleteAsync(name, cancellationToken);
        if (winners.Count(won => won) <= 1) return;
        throw CreateBucketException(
            "allows several concurrent create-only writes to succeed. Use a store with atomic conditional writes "
            + "(Amazon S3, MinIO, Ceph), or set Storage:S3:AllowRacingCreates to accept the risk.");
    }

    private async Task<bool> FindBucketAsync(InactivityTimeout silence)
    {
        try
        {
            var list = new ListObjectsV2Request { BucketName = options.Bucket, Prefix = options.Prefix, MaxKeys = 1 };
            await client.ListObjectsV2Async(list, silence.Token);
            return true;
        }
        catch (AmazonS3Exception exception) when (exception.StatusCode == HttpStatusCode.NotFound)
        {
            throw CreateBucketException("does not exist. Create the bucket or correct Storage:S3:Bucket.", exception);
        }
        catch (AmazonS3Exception exception) when (
            exception.StatusCode is HttpStatusCode.Forbidden or HttpStatusCode.Unauthorized)
        {
            throw CreateBucketException(
                $"denied access ({exception.ErrorCode}). Check the credentials and their permissions. Listing the "
                + $"prefix '{options.Prefix}' needs s3:ListBucket.", exception);
        }
    }

    // Without permission to list a key, a store reports a missing object as forbidden, and every job would fail.
    private async Task<bool> ExistsAsync(string name, InactivityTimeout silence)
    {
        try
        {
            await client.GetObjectMetadataAsync(options.Bucket, name, silence.Token);
            return true;
        }
        catch (AmazonS3Exception exception) when (S3Failure.IsNotFound(exception))
        {
            return false;
        }
        catch (AmazonS3Exception exception) when (exception.StatusCode == HttpStatusCode.Forbidden)
        {
            throw CreateBucketException(
                "denied access to a missing object. Allow s3:GetObject, and s3:ListBucket without a condition.",
                exception);
        }
    }

    // Cloudflare R2 accepts one write per key per second and returns 429 for the rest. Such a response is treated as a
    // write that did not create the object.
    private async Task<bool> RaceAsync(string name, string text, InactivityTimeout silence)
    {
        try
        {
            return await CreateAsync(name, text, silence);
        }
        catch (AmazonS3Exception exception) when (exception.StatusCode == HttpStatusCode.TooManyRequests)
        {
            return false;
        }
    }

    private async Task<bool> CreateAsync(string name, string text, InactivityTimeout silence)
    {
        try
        {
            return await CreateOnceAsync(name, Encoding.UTF8.GetBytes(text), silence);
        }
        catch (AmazonS3Exception refusal) when (checksums.DetectMissingChecksum(refusal))
        {
            return await CreateOnceAsync(name, Encoding.UTF8.GetBytes(text), silence);
        }
    }

    private async Task<bool> CreateOnceAsync(string name, byte[] bytes, InactivityTimeout silence)
    {
        using var content = new MemoryStream(bytes);
        try
        {
            await client.PutObjectAsync(
                new PutObjectRequest
                {
                    BucketName = options.Bucket,
                    Key = name,
                    InputStream = content,
                    IfNoneMatch = "*",
                    UseChunkEncoding = false,
                    ChecksumSHA256 = checksums.AreRequired ? Convert.ToBase64String(SHA256.HashData(bytes)) : null,
                },
                silence.Token);
            return true;
        }
        catch (AmazonS3Exception exception) when (exception.StatusCode == HttpStatusCode.PreconditionFailed)
        {
            return false;
        }
        catch (AmazonS3Exception exception) when (!checksums.DetectMissingChecksum(exception)
            && exception.StatusCode is (HttpStatusCode.NotImplemented or HttpStatusCode.BadRequest))
        {
            throw CreateBucketException(
                $"does not support create-only writes ({(int)exception.StatusCode} {exception.ErrorCode}). Use a store "
                + "that supports conditional writes (Amazon S3, MinIO, Ceph).", exception);
        }
    }

    private async Task DeleteAsync(string name, CancellationToken cancellationToken)
    {
        if (options.WriteOnce) return;
        await tries.RunAsync(
            "delete a test object", silence => client.DeleteObjectAsync(options.Bucket, name, silence.Token),
            cancellationToken);
    }

    private ObjectStoreException CreateBucketException(string sentence, Exception? inner = null)
    {
        var where = options.Endpoint?.Authority ?? AwsRegions.Resolve(options.Region);
        return new(ObjectStoreFault.Refused, $"The bucket '{options.Bucket}' at {where} {sentence}", inner);
    }
}
