using Millrace.Storage.ImageSources.Buckets;

namespace Millrace.Doctor;

/// <summary>Checks that the buckets for source images are reachable and that the credentials are valid.</summary>
internal static class SourceDiagnostics
{
    private const string Part = "sources";
    private const string ProbeKey = "millrace-doctor-probe";

    /// <summary>
    /// Requests a nonexistent object from each listed bucket. A store reports denied access as a missing object, so
    /// this check cannot verify read permission.
    /// </summary>
    public static async Task<IReadOnlyList<Finding>> RunAsync(
        BucketSourceStore store, CancellationToken cancellationToken) =>
        await Task.WhenAll(store.Buckets.Where(bucket => bucket != BucketObject.AnyBucket)
            .Select(bucket => CheckAsync(store, bucket, cancellationToken)));

    private static async Task<Finding> CheckAsync(
        BucketSourceStore store, string bucket, CancellationToken cancellationToken)
    {
        try
        {
            await using var found = await store.OpenAsync($"{bucket}/{ProbeKey}", "", null, cancellationToken);
            return Finding.Ok(Part, $"the service for {store.Scheme}{bucket} accepts the credentials");
        }
        catch (IOException exception)
        {
            return Finding.Error(Part, exception.Message);
        }
    }
}
