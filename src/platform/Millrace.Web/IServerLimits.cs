namespace Millrace.Web;

/// <summary>The connection limits that the options of every server provide, each with its own defaults.</summary>
public interface IServerLimits
{
    int ConnectionsMax { get; }

    TimeSpan KeepAliveTimeout { get; }

    TimeSpan HeadersTimeout { get; }

    int BytesPerSecondMin { get; }

    TimeSpan RateGrace { get; }
}
