using Millrace.Simulation.Bugs;
using Millrace.Simulation.Checkers;
using Millrace.Simulation.Ports;
using Millrace.Simulation.Processes;
using Millrace.Simulation.VirtualTime;

namespace Millrace.Simulation.Regions;

/// <summary>Two or three regions of one to three edges each, which read the feed of one management service.</summary>
internal sealed class FeedWorld : MeterOwner
{
    private const int EdgesMax = 3;
    private static readonly string[] Names = ["eu", "us", "ap"];

    public FeedWorld(Timeline line, PlantedBug bug)
    {
        (Line, Bug, Checker) = (line, bug, new InvariantChecker(line));
        Faults = new FaultModel(line)
        {
            IsCutOff = (edge, _) => CutOff.Count > 0 && CutOff.Contains(edge.Name.Split('/')[0]),
        };
        Network = new SimNetwork(line, Faults);
        Management = new SimManagement(line, Checker, bug);
        Keys = new KeyChecker(Checker, Management);
        Regions = Names[..line.Chance.Next(2, Names.Length + 1)];
        Edges =
        [
            .. Regions.SelectMany(region => Enumerable.Range(0, line.Chance.Next(1, EdgesMax + 1))
                .Select(number => new RegionalEdge(this, region, number))),
        ];
    }

    public Timeline Line { get; }

    public PlantedBug Bug { get; }

    public InvariantChecker Checker { get; }

    public FaultModel Faults { get; }

    public SimNetwork Network { get; }

    public SimManagement Management { get; }

    public KeyChecker Keys { get; }

    public IReadOnlyList<string> Regions { get; }

    public IReadOnlyList<RegionalEdge> Edges { get; }

    /// <summary>The regions that cannot reach management.</summary>
    public HashSet<string> CutOff { get; } = [];

    /// <summary>The regions whose edges never start again.</summary>
    public HashSet<string> Lost { get; } = [];
}
