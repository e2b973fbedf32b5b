using System.Globalization;
using Amazon.DynamoDBv2;
using Amazon.DynamoDBv2.Model;
using Millrace.Configuration;
using Millrace.Core.Objects;
using Millrace.Core.Retries;
using Millrace.Core.Usage;

namespace Millrace.Ledger.Dynamo;

/// <summary>Creates and validates the ledger table.</summary>
internal sealed class DynamoTable(
    AmazonDynamoDBClient client, StoreRetryPolicy tries, DynamoLedgerOptions options, TimeProvider time,
    Func<IObjectStore?>? findStore)
{
    /// <summary>Validates the table, creates it if it is missing, and waits until it is active.</summary>
    /// <returns>Null if the table is usable; otherwise, a message that describes the configuration error.</returns>
    /// <exception cref="UsageLedgerException">A request failed, or the table did not become active in time.</exception>
    public async Task<string?> CheckAsync(CancellationToken cancellationToken)
    {
        var began = time.GetTimestamp();
        while (true)
        {
            var table = await DescribeAsync(cancellationToken);
            var error = table is null ? await GetMissingTableErrorAsync(cancellationToken) : ValidateKeySchema(table);
            if (error is not null) return error;
            if (table is null) await CreateAsync(cancellationToken);
            else if (table.TableStatus == TableStatus.ACTIVE || table.TableStatus == TableStatus.UPDATING) return null;
            if (time.GetElapsedTime(began) >= options.CreateTimeout) throw CreateTimeoutException();
            await Task.Delay(options.ProbeInterval, time, cancellationToken);
        }
    }

    /// <summary>Returns recommended changes to the table's settings, each with the command that applies it.</summary>
    public async Task<IReadOnlyList<string>> GetRecommendationsAsync(CancellationToken cancellationToken)
    {
        var advice = new List<string>();
        if (await DescribeAsync(cancellationToken) is not { } table) return advice;
        if (table.WarmThroughput?.WriteUnitsPerSecond is { } writes && writes < options.WarmWrites)
        {
            advice.Add(string.Create(CultureInfo.InvariantCulture,
                $"The table's warm throughput is {writes} writes per second instead of {options.WarmWrites}. Run: "
                + $"aws dynamodb update-table --table-name {options.Table} --warm-throughput "
                + $"WriteUnitsPerSecond={options.WarmWrites}"));
        }
        if (await IsTimeToLiveEnabledAsync(cancellationToken) == false)
        {
            advice.Add(
                "Time to live is not enabled, so items never expire. Run: "
                + "aws dynamodb update-time-to-live --table-name "
                + $"{options.Table} --time-to-live-specification Enabled=true,AttributeName={DynamoItems.Expires}");
        }
        return advice;
    }

    // Returns null if the request fails. Some databases do not support it, and the credentials may not permit it.
    private async Task<bool?> IsTimeToLiveEnabledAsync(CancellationToken cancellationToken)
    {
        try
        {
            var response = await client.DescribeTimeToLiveAsync(options.Table, cancellationToken);
            var ends = response.TimeToLiveDescription;
            return (ends.TimeToLiveStatus == TimeToLiveStatus.ENABLED
                || ends.TimeToLiveStatus == TimeToLiveStatus.ENABLING) && ends.AttributeName == DynamoItems.Expires;
        }
        catch (Exception exception) when (DynamoFailure.IsRequestFailure(exception))
        {
            return null;
        }
    }

    private async Task<string?> GetMissingTableErrorAsync(CancellationToken cancellationToken)
    {
        // Release 0.3 ignored the environment's region. An empty table would reset the usage history and the budgets.
        var region = AwsRegions.Resolve(options.Region);
        if (options.Region is null && region != AwsRegions.Default && await HasUsageAsync(cancellationToken))
        {
            return $"The table '{options.Table}' does not exist in {region}, the region from AWS_REGION or "
                + "AWS_DEFAULT_REGION, but the object store already has usage. Set Ledger:Dynamo:Region to the "
                + $"table's region (release 0.3 used {AwsRegions.Default}), or to {region} to start an empty ledger.";
        }
        return options.CreateTable
            ? null
            : $"The table '{options.Table}' does not exist. Create it with the string keys pk and sk, or set "
                + "Ledger:Dynamo:CreateTable to true.";
    }

    private async Task<bool> HasUsageAsync(CancellationToken cancellationToken)
    {
        try
        {
            return findStore?.Invoke() is { } store
                && await store.ListAsync(UsageKeys.Raw, null, cancellationToken).AnyAsync(cancellationToken);
        }
        catch (ObjectStoreException exception)
        {
            throw new UsageLedgerException(
                $"The table '{options.Table}' does not exist. Without Ledger:Dynamo:Region, it is created only after "
                + $"the object store has been checked for earlier usage. {exception.Message}", exception);
        }
    }

    // The inner IOException marks the failure as transient.
    private UsageLedgerException CreateTimeoutException() => new(
        $"The table '{options.Table}' is not ready after {options.CreateTimeout.TotalSeconds:0} s.",
        new IOException("The table is still being created."));

    private string? ValidateKeySchema(TableDescription table)
    {
        var types = (table.AttributeDefinitions ?? []).ToDictionary(one => one.AttributeName, one => one.AttributeType);
        var found = (table.KeySchema ?? [])
            .Select(key => $"{key.AttributeName} ({key.KeyType}, {types.GetValueOrDefault(key.AttributeName)})");
        var keys = string.Join(", ", found);
        return keys == "pk (HASH, S), sk (RANGE, S)"
            ? null
            : $"The table '{options.Table}' is not a usage ledger table: its keys are {keys} instead of "
                + "pk (HASH, S), sk (RANGE, S). Set Ledger:Dynamo:Table to another table, or delete this one.";
    }

    private Task<TableDescription?> DescribeAsync(CancellationToken cancellationToken) => tries.RunAsync(
        $"describe the table '{options.Table}'",
        async silence =>
        {
            try
            {
                return (await client.DescribeTableAsync(options.Table, silence.Token)).Table;
            }
            catch (ResourceNotFoundException)
            {
                return (TableDescription?)null;
            }
        },
        cancellationToken);

    private Task CreateAsync(CancellationToken cancellationToken) => tries.RunAsync(
        $"create the table '{options.Table}'",
        async silence =>
        {
            try
            {
                await client.CreateTableAsync(BuildCreateRequest(), silence.Token);
            }
            catch (ResourceInUseException)
            {
                // Another process or an earlier attempt has already created the table.
            }
            return AttemptProgress.Done;
        },
        cancellationToken);

    private CreateTableRequest BuildCreateRequest() => new()
    {
        TableName = options.Table,
        BillingMode = BillingMode.PAY_PER_REQUEST,
        AttributeDefinitions =
        [
            new(DynamoItems.Partition, ScalarAttributeType.S), new(DynamoItems.Sort, ScalarAttributeType.S),
        ],
        KeySchema = [new(DynamoItems.Partition, KeyType.HASH), new(DynamoItems.Sort, KeyType.RANGE)],
        WarmThroughput = options.WarmWrites == 0 ? null : new() { WriteUnitsPerSecond = options.WarmWrites },
    };
}
