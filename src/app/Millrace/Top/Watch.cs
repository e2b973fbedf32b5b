namespace Millrace.Top;

/// <summary>Looks at members again and again; each look is compared with the one before.</summary>
internal sealed class Watch(IReadOnlyList<Uri> members, TimeSpan interval, TimeProvider time) : IDisposable
{
    private readonly MetricsClient _client = new(time);
    private MemberPage[] _last = [];

    /// <summary>The next look: at once the first time, then after the interval.</summary>
    /// <param name="cancellationToken">Ends it.</param>
    public async Task<Overview> NextAsync(CancellationToken cancellationToken)
    {
        if (_last.Length > 0) await Task.Delay(interval, time, cancellationToken);
        var pages = await _client.ReadAsync(members, cancellationToken);
        var overview = Overview.Of(_last, pages, time);
        _last = pages;
        return overview;
    }

    public void Dispose() => _client.Dispose();
}
