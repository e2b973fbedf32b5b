namespace Millrace.Web;

/// <summary>The limits that every server's options have, each with defaults of its own.</summary>
public interface IServerLimits
{
    int ConnectionsMax { get; }

    TimeSpan KeepAliveTimeout { get; }

    TimeSpan HeadersTimeout { get; }

    int BytesPerSecondMin { get; }

    TimeSpan RateGrace { get; }
}
