namespace Millrace.Hosting.Logging;

/// <summary>Creates loggers under the categories in <see cref="LogCategories"/>.</summary>
/// <param name="inner">The framework's factory, which the service container disposes.</param>
internal sealed class StableCategoryLoggerFactory(LoggerFactory inner) : ILoggerFactory
{
    public ILogger CreateLogger(string categoryName) => inner.CreateLogger(LogCategories.Resolve(categoryName));

    public void AddProvider(ILoggerProvider provider) => inner.AddProvider(provider);

    public void Dispose()
    {
    }
}
