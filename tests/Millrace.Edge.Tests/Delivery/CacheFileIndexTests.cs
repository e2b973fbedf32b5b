using Millrace.Edge.Delivery.Cache;
using Millrace.Edge.Delivery.PurgeState;

namespace Millrace.Edge.Tests.Delivery;

public sealed class CacheFileIndexTests
{
    private const int Keys = 3_000;

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void Operations_InRandomOrder_MatchTheGeneralIndexAndDeleteEachRemovedFileOnce(int seed)
    {
        var random = new Random(seed);
        var index = new CacheFileIndex();
        var model = new CacheIndex<UInt128, CacheFileInfo>();
        var onDisk = new HashSet<long>();

        for (var stamp = 1; stamp <= 30_000; stamp++)
        {
            var file = CreateFile(random, stamp);
            var choice = random.Next(1_000);
            if (choice < 600) Set(file);
            else if (choice < 950) Assert.Equal(model.Find(file.Key)?.Path, index.Find(file.Key)?.Path);
            else if (choice < 970) index.DeleteObsolete(obsolete => Assert.True(onDisk.Remove(obsolete.Stamp)));
            else if (choice < 990) Purge(new(file.Labels.Tenant, [file.Labels.Source], null));
            else if (choice < 992) Purge(new(file.Labels.Tenant, [], (ulong)random.Next(1, 4)));
            else Trim(model.Bytes - random.Next(100_000));
            Assert.Equal(model.Bytes, index.Bytes);
            Assert.Equal(model.ContainsSource(file.Labels.Source), index.ContainsSource(file.Labels.Source));
        }

        Assert.Equal(model.Tenants.Order(), index.GetTenants().Order());
        Trim(0);
        index.DeleteObsolete(obsolete => Assert.True(onDisk.Remove(obsolete.Stamp)));
        Assert.Equal((0, 0), (onDisk.Count, index.MemoryBytes));

        void Set(CacheFileInfo file)
        {
            onDisk.Add(file.Stamp);
            index.Set(file);
            model.Set(file.Key, file, file.Labels, file.DiskBytes);
        }

        void Purge(PurgeFilter filter)
        {
            var removed = new List<UInt128>();
            index.Purge(filter, removed.Add);
            Assert.Equal(model.Purge(filter).Order(), removed.Order());
        }

        void Trim(long bytesMax)
        {
            index.Trim(bytesMax, long.MaxValue);
            model.Trim(bytesMax);
        }
    }

    private static CacheFileInfo CreateFile(Random random, long stamp)
    {
        var key = (ulong)random.Next(Keys);
        var source = key / 5;
        ulong[] tags = key % 4 == 0 ? [] : [key % 4];
        return new(stamp, key, new(source % 3, source, tags), random.Next(1, 20_000));
    }
}
