using System.Net.Http.Headers;
using System.Net.Http.Json;
using System.Text.Json;
using Millrace.Region.Load;
using Millrace.Region.Watch;

namespace Millrace.Cluster.Checks;

/// <summary>
/// Sends poison images 1,000 times from five tenants through all edges: one image sequentially, then another at
/// concurrency 30. Other tenants convert normal photos at the same time.
/// </summary>
internal static class PoisonPart
{
    private const int Requests = 500;
    private const int Tenants = 5;
    private const int Concurrency = 30;
    private const int SequentialCrashes = 2;
    private const int ConcurrentCrashesMax = 4;
    private const string Deaths = "millrace_worker_kernel_deaths_total";
    private static readonly TimeSpan CountedWithin = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(30);

    public static async Task RunAsync(CheckContext context, Verdict verdict, CancellationToken cancellationToken)
    {
        using var client = new HttpClient();
        using var balancer = new Balancer(() => context.EdgeAddresses, RequestTimeout, context.Time);
        using var calm = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var bystanders = RunBystandersAsync(context, balancer, calm.Token, cancellationToken);

        var before = await DeathsAsync();
        var inTurn = await SendPoisonImagesAsync(context, balancer, variant: 1, concurrency: 1, cancellationToken);
        var between = await DeathsAsync();
        var atOnce = await SendPoisonImagesAsync(context, balancer, variant: 2, Concurrency, cancellationToken);
        var after = await DeathsAsync();
        await calm.CancelAsync();
        var others = await bystanders;

        Console.Out.WriteLine($"poison image sent {Requests} times sequentially: {Summary.Format(inTurn)}");
        Console.Out.WriteLine(
            $"poison image sent {Requests} times at concurrency {Concurrency}: {Summary.Format(atOnce)}");
        Console.Out.WriteLine($"other tenants: {Summary.Format(others)}");
        verdict.Expect(
            between - before == SequentialCrashes, $"{between - before} kernels crashed on sequential requests");
        verdict.Expect(
            after - between is >= SequentialCrashes and <= ConcurrentCrashesMax,
            $"{after - between} kernels crashed at concurrency {Concurrency}");
        var let = inTurn.Concat(atOnce).Count(answer => answer.Status != 422);
        verdict.Expect(let == 0, $"{let} poison requests had a status other than 422");
        var failed = others.Count(answer => !answer.IsConverted);
        verdict.Expect(failed == 0 && others.Count > 0, $"{failed} of {others.Count} requests of other tenants failed");
        var listed = await CountQuarantinedAsync(context, client, cancellationToken);
        verdict.Expect(listed == 2, $"{listed} fingerprints are listed as quarantined");

        async Task<double> DeathsAsync()
        {
            // A crash is counted only when the kernel is reaped, and the metrics page is cached briefly.
            await Task.Delay(CountedWithin, context.Time, cancellationToken);
            return await new Metrics(client).SumAsync(
                context.Region.Workers.Select(worker => worker.Start.Address), Deaths,
                labels => labels.Contains("cause=\"signal\"", StringComparison.Ordinal), cancellationToken);
        }
    }

    private static Task<IReadOnlyList<ClientResponse>> SendPoisonImagesAsync(
        CheckContext context, Balancer balancer, int variant, int concurrency, CancellationToken cancellationToken)
    {
        var poison = context.Photos.CreatePoisonImage("crash", variant);
        return ClosedLoop.RunAsync(
            Requests, concurrency,
            index => balancer.ConvertAsync(
                poison, $"width={100 + index}", $"pill-{index % Tenants}", cancellationToken));
    }

    private static async Task<IReadOnlyList<ClientResponse>> RunBystandersAsync(
        CheckContext context, Balancer balancer, CancellationToken calm, CancellationToken cancellationToken)
    {
        const int Bystanders = 4;
        var loops = Enumerable.Range(0, Bystanders).Select(async number =>
        {
            var answers = new List<ClientResponse>();
            while (!calm.IsCancellationRequested)
            {
                var photo = context.Photos[(answers.Count * Bystanders) + number];
                answers.Add(await balancer.ConvertAsync(photo, "width=300", $"other-{number}", cancellationToken));
            }
            return answers;
        });
        return [.. (await Task.WhenAll(loops)).SelectMany(answers => answers)];
    }

    private static async Task<int> CountQuarantinedAsync(
        CheckContext context, HttpClient client, CancellationToken cancellationToken)
    {
        var edge = context.Region.Edges[0].Start.InternalAddress!;
        using var request = new HttpRequestMessage(HttpMethod.Get, new Uri(edge, "/internal/v1/poison"));
        var secret = (await File.ReadAllTextAsync(context.Region.SecretPath, cancellationToken)).Trim();
        request.Headers.Authorization = new AuthenticationHeaderValue("Bearer", secret);
        using var response = await client.SendAsync(request, cancellationToken);
        var list = await response.Content.ReadFromJsonAsync<JsonElement[]>(cancellationToken);
        return list!.Count(entry => entry.GetProperty("quarantined").GetBoolean());
    }
}
