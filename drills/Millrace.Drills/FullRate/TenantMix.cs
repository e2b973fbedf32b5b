namespace Millrace.Drills.FullRate;

/// <summary>The tenants' shares of the requests. The tenant of rank n sends 1/n as much as the first.</summary>
internal sealed class TenantMix
{
    private readonly double[] _sums;

    public TenantMix(int tenants)
    {
        var sum = 0.0;
        _sums = [.. Enumerable.Range(1, tenants).Select(rank => sum += 1.0 / rank)];
    }

    public int Choose(Random random)
    {
        var found = Array.BinarySearch(_sums, random.NextDouble() * _sums[^1]);
        return found < 0 ? ~found : found;
    }
}
