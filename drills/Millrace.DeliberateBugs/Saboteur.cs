using System.Diagnostics;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Millrace.Core.Objects;
using Millrace.Core.Tickets;
using Millrace.Core.Usage;

namespace Millrace.DeliberateBugs;

/// <summary>Intercepts host construction and replaces a service with a deliberately broken one.</summary>
internal sealed class Saboteur(Action<IServiceCollection> sabotage)
    : IObserver<DiagnosticListener>, IObserver<KeyValuePair<string, object?>>
{
    /// <summary>The environment variable that selects the bug.</summary>
    public const string Switch = "MILLRACE_SABOTAGE";

    private const string Hosting = "Microsoft.Extensions.Hosting";
    private const string Building = "HostBuilding";

    /// <exception cref="ArgumentException">The name is unknown.</exception>
    public static void Start(string? name)
    {
        Action<IServiceCollection> sabotage = name switch
        {
            "ack-early" => services => Wrap<ITicketQueue>(services, queue => new EarlyAckQueue(queue)),
            "outcome-twice" => services => Wrap<IObjectStore>(services, store => new OverwritingStore(store)),
            "unsequenced" => services => Wrap<IUsageLedger>(services, ledger => new UnsequencedLedger(ledger)),
            _ => throw new ArgumentException($"Unknown sabotage '{name}'."),
        };
        DiagnosticListener.AllListeners.Subscribe(new Saboteur(sabotage));
    }

    public void OnNext(DiagnosticListener value)
    {
        if (value.Name == Hosting) value.Subscribe(this);
    }

    public void OnNext(KeyValuePair<string, object?> value)
    {
        if (value.Key == Building && value.Value is IHostBuilder host) host.ConfigureServices(sabotage);
    }

    public void OnCompleted()
    {
        // There is nothing to clean up.
    }

    public void OnError(Exception error)
    {
        // Diagnostic listeners do not report errors.
    }

    private static void Wrap<T>(IServiceCollection services, Func<T, T> wrap)
        where T : class
    {
        if (services.LastOrDefault(service => service.ServiceType == typeof(T)) is not { } sound) return;
        services.Remove(sound);
        services.AddSingleton(provider => wrap((T)sound.ImplementationFactory!(provider)));
    }
}
