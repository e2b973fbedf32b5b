using System.Globalization;
using Amazon.DynamoDBv2;
using Amazon.DynamoDBv2.Model;
using Millrace.Core.Retries;
using Millrace.Core.Usage;

namespace Millrace.Ledger.Dynamo;

/// <summary>Makes sure that the table is there and is the ledger's.</summary>
internal sealed class DynamoTable(
    AmazonDynamoDBClient client, StoreRetries tries, DynamoLedgerOptions options, TimeProvider time)
{
    /// <summary>Looks at the table, makes it if it is missing, and waits until it is ready.</summary>
    /// <returns>Null when it is fit; otherwise why it never will be, and what to do.</returns>
    /// <exception cref="UsageLedgerException">The store cannot be asked, or the table is not ready in time.</exception>
    public async Task<string?> CheckAsync(CancellationToken cancellationToken)
    {
        var began = time.GetTimestamp();
        while (true)
        {
            var table = await DescribeAsync(cancellationToken);
            if ((table is null ? Missing() : Misfit(table)) is { } misfit) return misfit;
            if (table is null) await CreateAsync(cancellationToken);
            else if (table.TableStatus == TableStatus.ACTIVE || table.TableStatus == TableStatus.UPDATING) return null;
            if (time.GetElapsedTime(began) >= options.CreateTimeout) throw Late();
            await Task.Delay(options.ProbeInterval, time, cancellationToken);
        }
    }

    /// <summary>What should be another, with the command that repairs it.</summary>
    public async Task<IReadOnlyList<string>> AdviseAsync(CancellationToken cancellationToken)
    {
        var advice = new List<string>();
        if (await DescribeAsync(cancellationToken) is not { } table) return advice;
        if (table.WarmThroughput?.WriteUnitsPerSecond is { } writes && writes < options.WarmWrites)
        {
            advice.Add(string.Create(CultureInfo.InvariantCulture,
                $"The table takes {writes} writes a second at once, and not {options.WarmWrites}: aws dynamodb "
                + $"update-table --table-name {options.Table} --warm-throughput "
                + $"WriteUnitsPerSecond={options.WarmWrites}"));
        }
        if (await EndsItemsAsync(cancellationToken) == false)
        {
            advice.Add(
                "The table keeps every item for ever: aws dynamodb update-time-to-live --table-name "
                + $"{options.Table} --time-to-live-specification Enabled=true,AttributeName={DynamoItems.Expires}");
        }
        return advice;
    }

    // Null where the store does not tell: not all know the question, nor may all credentials ask it.
    private async Task<bool?> EndsItemsAsync(CancellationToken cancellationToken)
    {
        try
        {
            var told = await client.DescribeTimeToLiveAsync(options.Table, cancellationToken);
            var ends = told.TimeToLiveDescription;
            return (ends.TimeToLiveStatus == TimeToLiveStatus.ENABLED
                || ends.TimeToLiveStatus == TimeToLiveStatus.ENABLING) && ends.AttributeName == DynamoItems.Expires;
        }
        catch (Exception exception) when (DynamoFailure.IsOne(exception))
        {
            return null;
        }
    }

    private string? Missing() => options.CreateTable
        ? null
        : $"The table '{options.Table}' does not exist. Make it with the keys pk and sk, both text, or let "
            + "Ledger:Dynamo:CreateTable be true.";

    // Its cause tells that it may be ready later.
    private UsageLedgerException Late() => new(
        $"The table '{options.Table}' is not ready after {options.CreateTimeout.TotalSeconds:0} s.",
        new IOException("It is being made."));

    private string? Misfit(TableDescription table)
    {
        var types = (table.AttributeDefinitions ?? []).ToDictionary(one => one.AttributeName, one => one.AttributeType);
        var found = (table.KeySchema ?? [])
            .Select(key => $"{key.AttributeName} ({key.KeyType}, {types.GetValueOrDefault(key.AttributeName)})");
        var keys = string.Join(", ", found);
        return keys == "pk (HASH, S), sk (RANGE, S)"
            ? null
            : $"The table '{options.Table}' exists and is not the usage ledger's: its keys are {keys}, and not "
                + "pk (HASH, S), sk (RANGE, S). Name another table in Ledger:Dynamo:Table, or delete that one.";
    }

    private Task<TableDescription?> DescribeAsync(CancellationToken cancellationToken) => tries.RunAsync(
        $"look at the table '{options.Table}'",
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
        $"make the table '{options.Table}'",
        async silence =>
        {
            try
            {
                await client.CreateTableAsync(Request(), silence.Token);
            }
            catch (ResourceInUseException)
            {
                // Somebody else has made it, or an earlier try.
            }
            return Progress.Done;
        },
        cancellationToken);

    private CreateTableRequest Request() => new()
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
