using Millrace.Bench.Ceiling;

namespace Millrace.Drills.Tests.Ceiling;

public sealed class LockingMethodsTests
{
    [Fact]
    public void Find_ReturnsTheMethodsThatTakeALock()
    {
        var methods = LockingMethods.Find(typeof(Counter).Assembly.Location);

        Assert.Equal(
            [nameof(Counter.Add), nameof(Counter.AddAsync), nameof(Counter.AddWithMonitor)],
            methods.Where(method => method.Type == typeof(Counter).FullName).Select(method => method.Method).Order());
    }

    private sealed class Counter
    {
        private readonly Lock _lock = new();
        private readonly List<int> _values = [];

        public void Add()
        {
            lock (_lock) AddWithoutLock();
        }

        public async Task AddAsync()
        {
            await Task.Yield();
            lock (_lock) AddWithoutLock();
        }

        public void AddWithMonitor()
        {
            lock (_values) AddWithoutLock();
        }

        private void AddWithoutLock() => _values.Add(1);
    }
}
