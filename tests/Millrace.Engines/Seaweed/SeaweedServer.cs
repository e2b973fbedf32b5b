using System.Diagnostics;
using Millrace.Engines.Swift;
using static System.FormattableString;

namespace Millrace.Engines.Seaweed;

/// <summary>
/// Runs SeaweedFS as one process, with the credentials of <see cref="SwiftCluster"/>. The server is killed when this
/// object is disposed or the current process exits.
/// </summary>
public sealed class SeaweedServer : ServerProcess
{
    private const string Program = "/var/cache/millrace/seaweedfs/bin/weed";

    private static readonly string[] Services = ["s3", "master", "volume", "filer"];

    private SeaweedServer(string folder, int port)
        : base("SeaweedFS", CreateStartInfo(folder, port), Path.Combine(folder, "seaweedfs.log")) => Ports = [port];

    public Uri Endpoint => new(Invariant($"http://127.0.0.1:{Ports[0]}"));

    /// <summary>Starts a server, and waits until it accepts connections.</summary>
    /// <param name="folder">The directory for the data and the log. Created if missing.</param>
    /// <param name="port">The first of eight free ports. The data records them, so a restart needs the same.</param>
    public static async Task<SeaweedServer> StartAsync(string folder, int port, CancellationToken cancellationToken)
    {
        var server = new SeaweedServer(Directory.CreateDirectory(folder).FullName, port);
        await server.StartAsync(cancellationToken);
        return server;
    }

    private static ProcessStartInfo CreateStartInfo(string folder, int port)
    {
        var ports = Services.SelectMany((service, index) => (string[])
        [
            Invariant($"-{service}.port={port + (2 * index)}"),
            Invariant($"-{service}.port.grpc={port + (2 * index) + 1}"),
        ]);
        string[] arguments =
        [
            "server", $"-dir={folder}", "-ip=127.0.0.1", "-ip.bind=127.0.0.1", "-master.telemetry=false",
            "-master.volumeSizeLimitMB=1024", "-volume.max=0", "-s3", "-s3.port.iceberg=0", .. ports,
        ];
        return new(Program, arguments)
        {
            WorkingDirectory = folder,
            Environment =
            {
                ["AWS_ACCESS_KEY_ID"] = SwiftCluster.AccessKey,
                ["AWS_SECRET_ACCESS_KEY"] = SwiftCluster.SecretKey,

                // The server shares the processors with the region, and so trades memory for fewer collections.
                ["GOGC"] = "400",
            },
        };
    }
}
