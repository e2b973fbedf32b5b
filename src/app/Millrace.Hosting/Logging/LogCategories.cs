namespace Millrace.Hosting.Logging;

/// <summary>
/// Keeps log categories stable when a class is moved or renamed. A category is a class name by default, and operators
/// use categories in <c>Logging:LogLevel</c> settings and in log queries.
/// </summary>
internal static class LogCategories
{
    /// <summary>Maps the current full name of each moved or renamed class to its original log category.</summary>
    public static IReadOnlyDictionary<string, string> Released { get; } = new Dictionary<string, string>
    {
        ["Millrace.Edge.Jobs.Cleanup.JobExpiry"] = "Millrace.Edge.Jobs.JobExpiry",
        ["Millrace.Edge.Jobs.Cleanup.JobSweep"] = "Millrace.Edge.Jobs.JobSweep",
        ["Millrace.Edge.Jobs.JobAcceptance"] = "Millrace.Edge.Jobs.JobAcceptance",
        ["Millrace.Edge.Jobs.JobEndpoint"] = "Millrace.Edge.Jobs.JobEndpoint",
        ["Millrace.Edge.Api.Requests.ApiErrorHandler"] = "Millrace.Edge.Jobs.JobErrorHandler",
        ["Millrace.Edge.Api.Usage.UsageEndpoint"] = "Millrace.Edge.Usage.UsageEndpoint",
        ["Millrace.Edge.Api.Webhooks.DeliveryEndpoint"] = "Millrace.Edge.Webhooks.DeliveryEndpoint",
        ["Millrace.Edge.Conversion.ConversionStage"] = "Millrace.Edge.Convert.ConversionStage",
        ["Millrace.Edge.Conversion.ConvertErrorHandler"] = "Millrace.Edge.Convert.ConvertErrorHandler",
        ["Millrace.Edge.Delivery.Cache.ImageCache"] = "Millrace.Edge.Pictures.Cache.PictureCache",
        ["Millrace.Edge.Delivery.Cache.SharedImageCache"] = "Millrace.Edge.Pictures.Cache.SharedPictures",
        ["Millrace.Edge.Delivery.CacheRefresher"] = "Millrace.Edge.Pictures.PictureRefreshing",
        ["Millrace.Edge.Delivery.Purges.OriginalPurger"] = "Millrace.Edge.Api.Originals.OriginalPurger",
        ["Millrace.Edge.Delivery.Purges.PurgeEndpoint"] = "Millrace.Edge.Internal.PurgeEndpoint",
        ["Millrace.Edge.Delivery.Sources.ImageSources"] = "Millrace.Edge.Pictures.Sources.PictureSources",
        ["Millrace.Edge.Http.Health.ReadinessProbe"] = "Millrace.Edge.Health.ReadinessProbe",
        ["Millrace.Edge.Http.Telemetry.MetricsServer"] = "Millrace.Edge.Telemetry.MetricsServer",
        ["Millrace.Edge.Http.Telemetry.RequestLog"] = "Millrace.Edge.Telemetry.RequestLog",
        ["Millrace.Hosting.Roles.DisabledUsageRecorder"] = "Millrace.Roles.NoUsage",
        ["Millrace.Hosting.Roles.ResponseCountStore"] = "Millrace.Roles.AnswerCountStore",
        ["Millrace.Identity.Following.SnapshotFileService"] = "Millrace.Identity.Following.CopyPersistence",
        ["Millrace.Identity.Following.SnapshotLoader"] = "Millrace.Identity.Following.SnapshotReading",
        ["Millrace.Ledger.Dynamo.DynamoStartupCheck"] = "Millrace.Ledger.Dynamo.DynamoStart",
        ["Millrace.Management.Callers.DatabaseErrorHandler"] = "Millrace.Management.Callers.DatabaseUnavailable",
        ["Millrace.Management.Operators.OidcTokenValidator"] = "Millrace.Management.Operators.OidcOperators",
        ["Millrace.Management.Store.DatabaseMigrator"] = "Millrace.Management.Store.StoreOpening",
        ["Millrace.Metering.MeteringPipeline"] = "Millrace.Metering.Recording",
        ["Millrace.Queue.Rabbit.RabbitTicketQueue"] = "Millrace.Queue.Rabbit.RabbitJobQueue",
        ["Millrace.Queue.Sqlite.SqliteTicketQueue"] = "Millrace.Queue.Sqlite.SqliteJobQueue",
        ["Millrace.Storage.Files.OrphanSweepService"] = "Millrace.Storage.Files.ContentSweep",
        ["Millrace.Storage.S3.S3StartupCheck"] = "Millrace.Storage.S3.S3Start",
        ["Millrace.Webhooks.Retries.DueAttemptScanner"] = "Millrace.Webhooks.Later.DueScan",
        ["Millrace.Webhooks.Retries.RetryScheduler"] = "Millrace.Webhooks.Later.RetryScheduler",
        ["Millrace.Worker.Leases.RetryingEdgeClient"] = "Millrace.Worker.Leases.EdgeRequests",
        ["Millrace.Worker.Poison.PendingStrikes"] = "Millrace.Worker.Leases.PendingStrikes",
        ["Millrace.Worker.Poison.PoisonDetector"] = "Millrace.Worker.Leases.PoisonDetector",
        ["Millrace.Worker.Scheduling.KernelSlots"] = "Millrace.Worker.Leases.KernelPlaces",
    };

    /// <summary>Returns the category under which a class logs.</summary>
    public static string Resolve(string className) => Released.GetValueOrDefault(className, className);
}
